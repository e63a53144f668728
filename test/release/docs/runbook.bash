# runbook.bash - jobs that hang, and operators who free their locks with the commands of docs/operations/runbook.md.

# The jobs run their work under the command in WRAPPER. If WHILE_PID is set, a script passes --while-pid.
prepare_jobs() {
    install_tool
    new_table
    export DDBLOCK_TABLE=locks WRAPPER=
    touch tokens
    # work NAME hangs until NAME.end exists. The kernel's lock on a file shows whether other work is running.
    cat >bin/work <<'SH'
#!/bin/sh
exec 9>>resource
flock --nonblock 9 || touch overlap
[ "${DDBLOCK_FENCING_TOKEN:-0}" = 0 ] || echo "$DDBLOCK_FENCING_TOKEN" >>tokens
exec 8>"$1.new"
flock 8
mv "$1.new" "$1.runs"
until [ -e "$1.end" ] || [ ! -e "$1.runs" ]; do sleep 0.1 8>&- 9>&-; done
SH
    cat >bin/with-run <<'SH'
#!/bin/bash
exec ddblock run "${@:2}" backup -- sh -c '$WRAPPER "$PWD/bin/work" "$0"; exit' "$1"
SH
    cat >bin/with-acquire <<'SH'
#!/bin/bash -e
trap 'ddblock release --hold-file "$1.hold"' EXIT
token=$(ddblock acquire --hold-file "$1.hold" ${WHILE_PID:+--while-pid $$} "${@:2}" backup)
DDBLOCK_FENCING_TOKEN=$token $WRAPPER "$PWD/bin/work" "$1"
SH
    cat >bin/with-itself <<SH
#!/bin/sh
export DDBLOCK_VERBOSE=yes
$(block docs/shell/scripts.md LOCKED sh)
\$WRAPPER "\$PWD/bin/work" "\$1"
SH
    chmod +x bin/*
}

end_jobs() {
    local name
    touch first.end next.end
    for name in first next; do
        [ -e "$name.group" ] || continue
        kill -KILL -- "-$(<"$name.group")" 2>/dev/null || true
        [ ! -e "$name.hold" ] || ddblock release --hold-file "$name.hold" || true
    done
    if [ -e overlap ] || ! sort --check --numeric-sort --unique tokens; then
        echo "BROKEN PROMISE: two jobs overlapped, or a token did not increase: $(xargs <tokens)"
        return 1
    fi
}

# Each call of use_own_account gives an account without tables.
new_table() {
    use_own_account
    both follow 'ddblock table create'
}

# start run|acquire|itself NAME OPTION…: starts a job in a process group of its own, under the command in LAUNCHER.
start() {
    rm -f "$2".{runs,end,log}
    setsid "${LAUNCHER:-env}" "with-$1" "${@:2}" --verbose 2>"$2.log" 3>&- &
    echo $! >"$2.group"
}

# finish NAME: lets the job end. It must have kept its lock.
finish() {
    wait_until test -e "$1.runs"
    touch "$1.end"
    wait "$(<"$1.group")"
    rm "$1.group"
}

# hang run|acquire|itself OPTION…: a job hangs, and the operators note what show prints.
hang() {
    start "$1" first "${@:2}"
    wait_until test -e first.runs
    group=$(<first.group)
    note_holder
    run ! is_done
}

# contend run|acquire|itself OPTION…: the same, and the next job waits.
contend() {
    hang "$@"
    start "$1" next "${@:2}"
    wait_until grep -q 'waiting for' next.log
}

note_holder() {
    ddblock show backup >noted
    owner=$(sed -n 's/^owner  *//p' noted)
    token=$(sed -n 's/^token  *//p' noted)
    process=$(sed -n 's/^owner.*\[\([0-9]*\)]$/\1/p' noted)
}

# command_of START: the page's first command that begins so, with the noted values in place of the example's.
command_of() {
    local line
    line=$(grep -m 1 -oP "(\\$ |\`)\\K$1[^\`]*" "$ROOT/docs/operations/runbook.md") || return
    sed "s/ 1207 / ${token:-} /; s/ 4711$/ ${process:-}/; s/ 4700\b/ ${group:-}/; s/'ddblock@.*'/'${owner:-}'/" <<<"$line"
}

# follow START OPTION…: runs that command, without the test's default table.
follow() {
    local line
    line=$(command_of "$1") && env -u DDBLOCK_TABLE bash -c "$line ${*:2}"
}

# both COMMAND…: runs it twice at once. The slower operator may find nothing left to do.
both() {
    local other status=0
    "$@" 3>&- &
    other=$!
    "$@" || status=$?
    wait "$other" || [ "$status" -eq 0 ]
}

# The page's sentence on when the reader is done, which both procedures end with.
is_done() {
    # shellcheck disable=SC2016 # Markdown
    local sentence='You are done when it says `free`, or has another `owner` or a later `held since`.'
    [ "$(grep -cF "$sentence" "$ROOT/docs/operations/runbook.md")" -eq 2 ] && ddblock show backup >now || return
    grep -q '^state  *free' now || [ "$(grep ^owner now)" != "$(grep ^owner noted)" ] ||
        [[ $(grep -o '^held since[^,]*' now) > $(grep -o '^held since[^,]*' noted) ]]
}

# Once the reader is done, the first job's work must be over.
await_done() {
    wait_until is_done
    flock --nonblock first.runs true || touch overlap
}

nothing_is_left() {
    [[ $(COLUMNS=1000 follow 'ps -ef') != *"$PWD/bin/work first"* ]]
}

# "Stopping a run".
end_run() {
    follow 'ps -f' | grep 'ddblock run'
    both follow 'kill 4711'
    await_done
}

steps_are_dead() {
    [ "$(follow 'ps -o' | awk 'NR > 1 && $2 !~ /^Z/ { print $1 }')" = "$group" ]
}

# The copies of the script that ps shows, except those that the page says are only waiting.
holding_copies() {
    local sign
    sign=$(grep -oP 'A copy that has `\K[^`]*(?=` for this lock below it)' "$ROOT/docs/operations/runbook.md") || return
    COLUMNS=1000 follow 'ps -ef' | awk -v script="$PWD/bin/with-acquire" -v sign="$sign .* backup$" '
        $3 in copy { copy[$2] = copy[$3]; if ($0 ~ sign) delete holders[copy[$2]]; next }
        $0 ~ "/bin/bash -e " script { copy[$2] = $2; holders[$2] }
        END { for (pid in holders) print pid }'
}

# "Stopping a script", up to the break.
end_script() {
    [[ -z $process || $(follow 'ps -f') != *'ddblock run'* ]]
    [[ -z ${WHILE_PID:-} || $(follow 'ps -f') == *"--while-pid $group "* ]]
    [ "$(holding_copies)" = "$group" ]
    end_copy
}

# Freezes and kills the copy whose process is $group.
end_copy() {
    local -x steps
    steps=$(bash -c "$(command_of freeze); $(command_of steps=); echo \$steps")
    run ! steps_are_dead
    both follow 'kill -KILL .steps' || true # each operator may find that the other has killed some
    wait_until steps_are_dead
    run ! is_done
    both follow 'kill -KILL 4700'
    wait "$group" || true
}

# break_first token|owner: "Breaking a lock", and once more when the next job runs.
break_first() {
    both follow "ddblock break --yes --if-$1" || is_done
    await_done
    wait_until test -e next.runs
    run -75 follow "ddblock break --yes --if-$1"
    finish next
}
