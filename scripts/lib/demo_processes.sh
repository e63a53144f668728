# shellcheck shell=bash
# demo_processes.sh - runs the processes of scripts/demo, prints their output under their names, and checks it.
# To be sourced after lib.sh.

PATIENCE_S=60 # ten times the longest step
declare -A pids=() inputs=() outputs=()

# open_sandbox PATH: the processes get an empty home and only the variables in "environment", so no endpoint, proxy,
# profile or configuration file of the user can send them elsewhere.
open_sandbox() {
    choose_temporary_directory suits_lock_files 'a writable directory on a local file system (not 9P, NFS or FUSE)'
    sandbox=$(mktemp -d)
    trap close_sandbox EXIT
    trap 'exit 129' HUP
    trap 'exit 130' INT
    trap 'exit 143' TERM
    environment=("HOME=$sandbox" "PATH=$sandbox:$1:$PATH" AWS_EC2_METADATA_DISABLED=true
        ${LD_LIBRARY_PATH:+"LD_LIBRARY_PATH=$LD_LIBRARY_PATH"})
}

close_sandbox() {
    local output
    trap '' INT TERM HUP
    kill -KILL "${pids[@]}" %% || true # The newest job may not be in "pids" yet.
    wait
    for output in "${outputs[@]}"; do # A pipe ends once the children of its process have ended too.
        read -r -d '' -t 5 -u "$output" || true
    done
    rm -rf "$sandbox"
} 2>/dev/null

heading() {
    printf '\n%s\n' "$1"
}

# start NAME COMMAND…: starts a process in the background.
start() {
    local pipe=$sandbox/$1 input output
    mkfifo "$pipe".{in,out}
    env -i --chdir="$sandbox" "${environment[@]}" "${@:2}" <"$pipe.in" >"$pipe.out" 2>&1 &
    pids[$1]=$!
    exec {input}<>"$pipe.in" {output}<"$pipe.out"
    inputs[$1]=$input outputs[$1]=$output
    rm "$pipe".{in,out}
}

# enter NAME LINE: prints a command line as a person would type it, and starts it.
enter() {
    printf '$ %s\n' "$2"
    start "$1" sh -c "exec ${2% &}"
}

# tell NAME LINE: writes to the process's standard input.
tell() {
    echo "$2" >&"${inputs[$1]}"
}

# signal SIGNAL NAME
signal() {
    printf '$ kill -%s %s    # %s\n' "$1" "${pids[$2]}" "$2"
    kill "-$1" "${pids[$2]}"
}

# next_line NAME: reads the process's next line into "line", and prints it. Fails at the end of its output.
next_line() {
    if IFS= read -r -t "$PATIENCE_S" -u "${outputs[$1]}" line; then
        printf '%8s | %s\n' "$1" "$line"
    else
        [ $? -le 128 ] || die "$1 has printed nothing for $PATIENCE_S seconds"
        return 1
    fi
}

# crash NAME: kills the process. Its children must end too.
crash() {
    { signal KILL "$1" && ! wait "${pids[$1]}"; } 2>/dev/null || die "$1 had already ended" # hides the shell's "Killed"
    unset "pids[$1]"
    while next_line "$1"; do :; done
}

# expect NAME PATTERN: the next line must match. If it does not, the rest of the output may say why.
expect() {
    # shellcheck disable=SC2053 # it is a pattern
    if ! next_line "$1" || [[ $line != $2 ]]; then
        read -r -d '' -t 1 -u "${outputs[$1]}" || true
        die "$1 should have printed \"$2\", but printed \"$line${REPLY:+$'\n'$REPLY}\""
    fi
}

# expect_silence NAME SECONDS: the process must neither print nor end for that long.
expect_silence() {
    local status=0
    read -r -t "$2" -u "${outputs[$1]}" line || status=$?
    [ "$status" -gt 128 ] || die "$1 should have waited for the lock, but printed \"$line\""
}

# expect_exit NAME STATUS [PATTERN]: the process and its children must end, and the rest of their output must match.
expect_exit() {
    local rest='' status=0
    while next_line "$1"; do
        rest+=${rest:+$'\n'}$line
    done
    wait "${pids[$1]}" || status=$?
    unset "pids[$1]"
    [ "$status" -eq "$2" ] || die "$1 should have exited with status $2, not $status${rest:+: $rest}"
    # shellcheck disable=SC2053 # it is a pattern
    [[ $rest == ${3-} ]] || die "$1 should have printed \"${3-}\", but printed \"$rest\""
}
