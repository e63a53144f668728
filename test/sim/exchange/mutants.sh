#!/usr/bin/env bash
# mutants.sh PROGRAM… - each program is seeds.c with a planted bug, and must find a broken promise.
set -uo pipefail

missed=$(($# == 0))
for program; do
    said=$("$program")
    if [ $? -eq 3 ]; then
        echo "${program##*/}: found${said#BROKEN PROMISE}"
    else
        echo "${program##*/}: NOT FOUND"
        missed=1
    fi
done
exit "$missed"
