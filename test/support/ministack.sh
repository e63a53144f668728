#!/bin/sh
# ministack.sh - runs the emulator ministack for the tests, with the safe settings of emulator.py.
#
#     test/support/ministack.sh PORT DIRECTORY [NAME=VALUE…] COMMAND…
#
# The command starts ministack, and replaces this process. The directory is for its temporary files.
case ${1-} in
-h | --help) exec sed -En '1d; /^#/!q; s/^# ?//p' "$0" ;;
esac
exec python3 -I -c '
import os, runpy, sys

script, port, directory, *command = sys.argv[1:]
environment = runpy.run_path(script)["safe_environment"](int(port), directory)
os.execvpe("env", ["env", *command], environment)' "$(dirname "$(realpath "$0")")/../../scripts/emulator.py" "$@"
