# show_break.bats - "ddblock show", "break", "--help" and "--version".

load helpers

setup() {
    use_empty_file
    LOCK=build
}

teardown() {
    end_holder
}

@test "show: free, held, released" {
    run -0 ddblock show "$LOCK"
    [ "${lines[0]}" = 'lock          "build"' ]
    [ "${lines[1]}" = "state         free (no item)" ]
    [ "${#lines[@]}" -eq 2 ]

    start_holder --owner alice@host --lease 20s
    run -0 ddblock show "$LOCK"
    [ "${lines[1]}" = "state         held, fails open" ]
    [ "${lines[2]}" = "owner         alice@host" ]
    [ "${lines[3]}" = "token         1" ]
    [ "${lines[4]}" = "lease         20 s" ]
    [[ ${lines[5]} =~ ^last\ written\ \ 20[0-9-]+T[0-9:.]+Z,\ about\ .*\ ago$ ]]

    kill -TERM "$holder_pid"
    expect_end 143 "$holder_pid"
    run -0 ddblock show "$LOCK"
    [ "${lines[1]}" = "state         free (released)" ]
    [ "${lines[2]}" = "last owner    alice@host" ]
}

@test "show: text from the table cannot control the terminal" {
    start_holder --owner $'al\033[31mice\nroot'
    run -0 ddblock show "$LOCK"
    [ "${lines[2]}" = 'owner         al\x1B[31mice\x0Aroot' ]
    run -75 ddblock run -n "$LOCK" -- true
    [[ $output != *$'\033'* ]]
}

@test "show: output that cannot be written is an error" {
    run -74 bash -c '"$@" >/dev/full' bash "$DDBLOCK" show "${PLACE[@]}" "$LOCK"
    [[ $output == "ddblock: standard output cannot be written: No space left on device" ]]
    run -74 bash -c '"$@" >&-' bash "$DDBLOCK" show "${PLACE[@]}" "$LOCK"
    run -74 bash -c '"$@" >/dev/full' bash "$DDBLOCK" --help
}

@test "break: without a terminal only with --yes" {
    start_holder
    run -64 bash -c '"$@" </dev/null' bash "$DDBLOCK" break "${PLACE[@]}" "$LOCK"
    [[ $output == *"owner "*"--yes"* ]] # first the lock
    run -75 ddblock run -n "$LOCK" -- true
}

@test "break: a free lock needs none" {
    run -0 ddblock break --yes "$LOCK"
    [[ $output == *"is free: there is nothing to break"* ]]
}

@test "commands that only look create no file: 78" {
    local command none=$BATS_TEST_TMPDIR/none
    for command in "show x" "show --json x" list "list --names" "break --yes x" watch "watch x"; do
        # shellcheck disable=SC2086 # into words
        run -78 "$DDBLOCK" ${command%% *} --file "$none" ${command#"${command%% *}"}
        [ "$output" = "ddblock: there is no lock file \"$none\"; \"run\" and \"acquire\" create one" ]
    done
    [ ! -e "$none" ]
}

# on_terminal ANSWER COMMAND…: runs it on a terminal on which that is typed.
on_terminal() {
    local answer=$1
    shift
    run script -qec "$(printf '%q ' "$@")" /dev/null <<<"$answer"
}

@test "break: asks on a terminal, and shows what it would break" {
    start_holder --owner $'al\033ice'
    on_terminal n "$DDBLOCK" break "${PLACE[@]}" "$LOCK"
    [ "$status" -eq 75 ]
    [[ $output == *'owner         al\x1Bice'*"token         1"*"Break it? [y/N]"*"left alone"* ]]
    on_terminal "" "$DDBLOCK" break "${PLACE[@]}" "$LOCK"
    [ "$status" -eq 75 ]
    on_terminal y "$DDBLOCK" break "${PLACE[@]}" "$LOCK"
    [ "$status" -eq 0 ]
    [[ $output == *'broke the lock "build"'* ]]
    expect_end 76 "$holder_pid"
}

# once_asked ACTION ANSWER COMMAND…: on a terminal. When the question is there, the action runs, and
# then the answer is typed.
once_asked() {
    local action=$1 answer=$2 typescript=$BATS_TEST_TMPDIR/typescript
    shift 2
    rm -f "$typescript"
    run script -qfec "$(printf '%q ' "$@")" "$typescript" < <(
        wait_until grep -qs "Break it?" "$typescript" >&2 && eval "$action" >&2
        echo "$answer"
    )
}

@test "break: says that the holder is alive, and breaks the lock even after more heartbeats" {
    start_holder --lease 3s
    once_asked "sleep 2" y "$DDBLOCK" break "${PLACE[@]}" "$LOCK"
    [ "$status" -eq 0 ]
    [[ $output == *"heartbeat     seen now: the holder is alive"*"Break it?"*'broke the lock "build"'* ]]
    expect_end 76 "$holder_pid"
}

@test "break: says that the holder is dead, or that nothing is known" {
    start_holder --lease 3s
    kill -KILL "$holder_pid"
    once_asked true n "$DDBLOCK" break "${PLACE[@]}" "$LOCK"
    [ "$status" -eq 75 ]
    [[ $output == *"heartbeat     none for the whole lease: the holder is dead"*"Break it?"* ]]
    ddblock run "$LOCK" -- true
    start_holder --lease 60s
    on_terminal n "$DDBLOCK" break "${PLACE[@]}" "$LOCK" # typed before there was anything to see
    [[ $output == *"heartbeat     not watched"* ]]
    once_asked true n "$DDBLOCK" break "${PLACE[@]}" "$LOCK"
    [[ $output == *"heartbeat     none was seen for 5 s"* ]]
    mkfifo "$BATS_TEST_TMPDIR/input" # it stays open, since the end of the input would end the watching too
    run -0 "$DDBLOCK" break --yes "${PLACE[@]}" "$LOCK" <>"$BATS_TEST_TMPDIR/input"
    [[ $output == *"heartbeat     not watched"*"broke the lock"* ]]
}

@test "break: leaves a holder alone who arrived during the question" {
    start_holder --lease 60s --owner first
    start_waiter --lease 60s --owner second "$LOCK" -- sleep infinity
    second=$pid
    once_asked "kill -TERM $holder_pid; wait_until err_has 'the command runs'" y \
        "$DDBLOCK" break "${PLACE[@]}" "$LOCK"
    kill -TERM "$second"
    [ "$status" -eq 75 ]
    [[ $output == *"has changed"* ]]
    expect_end 143 "$second"
}

# test/unit/cli/replaced_lock_test.c has the other moments at which a lock can be replaced.
@test "break: leaves a fail-closed lock alone that was released or acquired anew during the question" {
    local successor
    HOLD=$BATS_TEST_TMPDIR/hold
    replace() {
        "$DDBLOCK" release --hold-file "$HOLD"
        [ "$successor" = nobody ] || acquire --fail-closed --owner "$successor" "$LOCK"
    }
    for successor in nobody bob alice; do
        acquire --fail-closed --owner alice "$LOCK"
        once_asked replace y "$DDBLOCK" break "${PLACE[@]}" "$LOCK"
        [ "$status" -eq 75 ]
        [[ $output == *"has changed"* ]]
        [ "$successor" = nobody ] || "$DDBLOCK" release --hold-file "$HOLD"
    done
}

@test "--help and --version" {
    local command
    run -0 "$DDBLOCK" --version
    [[ $output =~ ^ddblock\ [0-9]+\.[0-9]+\.[0-9]+$ ]]
    run -0 "$DDBLOCK" --version --verbose
    [[ $output == "ddblock "*$'\nlibcurl '[78].*$'\nOpenSSL '3.*$'\nSQLite '3.* ]]
    run -0 "$DDBLOCK" --help
    for command in run show break table "table create"; do
        # shellcheck disable=SC2086 # into words
        run -0 --separate-stderr "$DDBLOCK" $command --help
        [[ ${lines[0]} == "Usage: ddblock $command"* ]]
        [ -z "$stderr" ]
    done
}
