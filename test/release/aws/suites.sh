#!/usr/bin/env bash
# suites.sh PATTERN FILE - runs these tests for run.js by the rules of run_tests.sh, and lists the results in the file.
set -euo pipefail
. scripts/lib/lib.sh
. scripts/lib/run_tests.sh

AT_ONCE=8 # on any machine, since AWS limits how fast tables are created
first=$LOGS/live results=$2

# The relay takes their place.
ctest_beside_emulators() {
    ctest --no-tests=error "$@"
}

# ended DIR RESULT: prints a test's name for each time that it ended so.
ended() {
    sed -En "s/^[ 0-9/]* Test +#[0-9]+: ([^ ]+) [. ]*$2.*/\1/p" "$1/ctest.log" | sort
}

# list TITLE: prints the lines of its input under the title, with their number.
list() {
    awk -v title="$1" 'NF { count++; lines = lines "\n    " $0 } END { print title ": " count + 0 lines }'
}

# Prints only names and the reasons for skips, since an error's message may quote AWS. Some logs may be missing.
list_results() {
    local flaky noted
    set +e
    flaky=$(ended "$first/again" Passed | uniq -c | awk '$1 == 3 { print $2 }')
    noted=$(noted_cases "$first" "$first/again" | grep -Ev ' on dynalite$|: dynalite: ')
    ended "$first" Passed | list 'Suites that passed'
    list 'Suites that passed only when repeated' <<<"$flaky"
    ended "$first" '\*\*\*' | grep -vxF "$flaky" | list 'Suites that failed'
    [ -e "$first/output.log" ] || { echo 'The other suites did not finish, and no cases were counted.'; return; }
    grep -ahE "$BROKEN_PROMISE" "$first"/{.,again}/output.log | cut -d : -f 1 | sort -u | list 'Suites with a broken promise'
    { failed_cases "$first"; failed_cases "$first/again"; } | sort -u | list 'Cases that failed at least once'
    sed -n 's/, as the machine.*//; s/^REPEATED //p' <<<"$noted" | list 'Cases that were repeated after a stall'
    sed -n 's/^SKIPPED //p' <<<"$noted" | list 'Cases, other than those for dynalite, that were skipped'
}

{ read -r || kill -- -$$; } <&0 & # the tests end with run.js, even if that is killed
trap 'list_results >"$results" 2>/dev/null' EXIT
run_tests release-tests live --tests-regex "$1"
