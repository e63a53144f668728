#!/bin/sh
# report.sh - the program of both units. It works until there is a file /finish, and logs what happens to it.

# Stopping takes a moment, so that a SIGKILL that comes too early shows.
trap 'sleep 1; echo stopped; exit 143' TERM
trap 'echo reloaded' HUP

echo "started with token $DDBLOCK_FENCING_TOKEN${DDBLOCK_TAKEN_OVER_FROM:+ after a take-over}"
until [ -e /finish ]; do sleep 0.2; done
echo finished
