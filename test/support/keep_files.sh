#!/usr/bin/env bash
# keep_files.sh COMMAND…: runs a test under watchdog.py, with its own TMPDIR, which is removed only if the test passes.
set -euo pipefail
TMPDIR=$(mktemp -d -t t.XXXX) # short, since the path of a socket is limited
export TMPDIR
chmod 1777 "$TMPDIR" # some tests act as other users
echo "Unless this test passes, its files stay in $TMPDIR" # now, since a timeout kills this script too
"$@" 2>&1 | python3 "$(dirname "$0")/watchdog.py" $$
rm -rf "$TMPDIR" || true
