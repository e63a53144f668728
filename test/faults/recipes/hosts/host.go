// host.go calls the recipe in Go, and outlives it. ../day.js describes the work.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"
)

func note(what string) {
	journal, err := os.OpenFile("../journal", os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		log.Fatal(err)
	}
	defer journal.Close()
	fmt.Fprintln(journal, os.Getenv("COPY"), what)
}

func exists(name string) bool {
	_, err := os.Stat(name)
	return err == nil
}

func work(ctx context.Context, token string) error {
	var stopBy time.Time
	note("begins")
	for !exists("../finish") {
		if ctx.Err() == nil {
			stopBy = time.Now().Add(1500 * time.Millisecond)
		} else if time.Now().After(stopBy) {
			return nil // The recipe must report the loss by itself.
		}
		if exists("fail") {
			panic("the work fails")
		}
		note("works")
		time.Sleep(250 * time.Millisecond)
	}
	note("finishes")
	return nil
}

func main() {
	var err error
	defer func() {
		if panicked := recover(); panicked != nil || err != nil {
			log.Println(panicked, err)
			note("fails")
		} else {
			note("succeeds")
		}
		time.Sleep(time.Hour)
	}()
	err = withLock("report", work)
}
