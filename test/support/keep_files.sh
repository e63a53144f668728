#!/usr/bin/env bash
# keep_files.sh COMMAND…: runs a test with its own TMPDIR, which is removed only if the test passes.
set -eu
TMPDIR=$(mktemp -d -t t.XXXX) # short, since the path of a socket is limited
export TMPDIR
chmod 1777 "$TMPDIR" # some tests act as other users
echo "Unless this test passes, its files stay in $TMPDIR" # now, since a timeout kills this script too
"$@"
rm -rf "$TMPDIR" || true
