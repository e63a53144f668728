# list.bats - "ddblock list", "show --json", and the conditions of "break".

load helpers

setup() {
    use_empty_file
    LOCK=build
}

teardown() {
    end_holder
}

# Every line is one JSON value by a parser that is not ours.
expect_json_lines() {
    node -e 'require("fs").readFileSync(0, "utf8").trim().split("\n").forEach(l => JSON.parse(l))'
}

# json FIELD: that field of the one object on standard input.
json() {
    node -p 'JSON.parse(require("fs").readFileSync(0, "utf8"))[process.argv[1]]' "$1"
}

@test "list: an empty table, then all locks, sorted" {
    run -0 ddblock list
    [ -z "$output" ]
    ddblock run --owner bob "b" -- true
    ddblock run --owner bob "a" -- true
    start_holder --owner alice --lease 20s
    run -0 ddblock list
    [[ ${lines[0]} =~ ^LOCK\ +STATE\ +TOKEN\ +LEASE\ +WRITTEN\ +OWNER$ ]]
    [[ ${lines[1]} =~ ^a\ +free\ +1\ .*bob ]]
    [[ ${lines[2]} =~ ^b\ +free\ +1\ .*bob ]]
    [[ ${lines[3]} =~ ^build\ +held\ +1\ +20\ s\ .*alice ]]
    run -0 ddblock list --held --names
    [ "$output" = build ]
    run -0 ddblock list --prefix b --names
    [ "$output" = $'b\nbuild' ]
    run -0 ddblock list --limit 2 --json
    [ "${#lines[@]}" -eq 2 ]
}

@test "list: wrong usage" {
    run -64 ddblock list "$LOCK"
    run -64 ddblock list --limit 0
    run -64 ddblock list --prefix ""
    run -64 ddblock list --partition-key id:N --prefix 1
    run -64 ddblock list --stale --patience 5
}

# "run" ends its command and releases the lock if a heartbeat is late by about a quarter of the lease, so a short
# lease does not survive a busy machine. Each list waits for a whole lease, so the two run at once.
@test "list --stale: a dead holder's lock, not a live one's" {
    local lister
    start_holder --lease 6s
    kill -KILL "$holder_pid"
    wait "$holder_pid" || true
    LOCK=alive
    start_holder --lease 6s
    ddblock list --stale --json >"$BATS_TEST_TMPDIR/stale" 3>&- &
    lister=$!
    run -0 ddblock list --stale --names
    [ "$output" = build ]
    wait "$lister"
    [ "$(json stale <"$BATS_TEST_TMPDIR/stale")" = true ]
    [ "$(json state <"$BATS_TEST_TMPDIR/stale")" = stale ]
    run -0 --separate-stderr ddblock list --stale --patience 100ms
    [ -z "$output" ]
    [[ $stderr == *"2 locks were not watched"* ]]
}

@test "list --stale: says that it cannot judge a fail-closed lock" {
    start_holder --fail-closed
    run -0 --separate-stderr ddblock list --stale --json
    [ -z "$output" ]
    [[ $stderr == *"cannot judge 1 fail-closed lock,"* ]]
    run -0 ddblock list --stale --prefix other
    [ -z "$output" ]
}

@test "--json: any name gives valid JSON, and comes back unchanged" {
    local name
    for name in 'it"s\' $'two\nlines\t' "Schlüssel 🔒" $'\033[2J' "$(printf '"%.0s' {1..1024})"; do
        ddblock run --owner "$name$(printf 'ü%.0s' {1..100})" "$name" -- true 2>/dev/null ||
            ddblock run "$name" -- true
        run -0 ddblock show --json "$name"
        [ "${#lines[@]}" -eq 1 ]
        [ "$(json lock <<<"$output")" = "$name" ]
        [[ $output != *$'\033'* ]]
        [[ $output == *'"token":1,'* ]]
    done
    run -0 ddblock list --json
    expect_json_lines <<<"$output"
    [ "${#lines[@]}" -eq 5 ]
    run -0 ddblock list
    [ "${#lines[@]}" -eq 6 ]
    [[ $output != *$'\033'* ]]
}

@test "text from the store never controls a terminal, but Prometheus gets it unchanged" {
    local text=$'a\033]0;x\a\302\233\342\200\256b' command
    local escaped='a\x1B]0;x\x07\xC2\x9B\xE2\x80\xAEb'
    ddblock run --every 1h --owner "$text" --sort-key part --sort "$text" "$text" -- true
    ddblock pause --for 1h --reason "$text" --sort-key part --sort "$text" "$text"
    for command in list "list --names" "list --json" jobs "jobs --json" "jobs --prometheus"; do
        run -0 script -qec "$(printf '%q ' "$DDBLOCK") $command $(printf '%q ' "${PLACE[@]}")" /dev/null
        [[ $output == *']0;x'* ]]
        [[ $output != *$'\033]'* && $output != *$'\a'* && $output != *$'\302\233'* && $output != *$'\342\200\256'* ]]
    done
    [[ $output == *"ddblock_job_overdue{lock=\"$escaped\",sort=\"$escaped\"} 0"* ]]
    run -0 ddblock jobs --prometheus
    [[ $output == *"ddblock_job_overdue{lock=\"$text\",sort=\"$text\"} 0"* ]]
}

@test "list: a long token keeps the columns straight" {
    ddblock raise --above 1700000000 build
    ddblock run x -- true
    run -0 ddblock list
    [[ ${lines[0]} =~ ^(.*)TOKEN ]]
    local end=${#BASH_REMATCH[0]}
    [ "${lines[1]:end-10:11}" = "1700000000 " ]
    [ "${lines[2]:end-2:3}" = " 1 " ]
}

@test "show --json: free, held" {
    run -0 ddblock show --json "$LOCK"
    [ "$output" = '{"lock":"build","key_type":"S","state":"free"}' ]
    start_holder --owner 'a"b' --lease 20s
    run -0 ddblock show --json "$LOCK"
    [ "$(json state <<<"$output")" = held ]
    [ "$(json owner <<<"$output")" = 'a"b' ]
    [ "$(json token <<<"$output")" = 1 ]
    [ "$(json lease_ms <<<"$output")" = 20000 ]
}

@test "break: only if the holder is still the expected one" {
    start_holder --owner alice
    run -75 ddblock break --yes --if-token 2 "$LOCK"
    [[ $output == *'left alone: it is held by alice (token 1)' ]]
    run -75 ddblock break --yes --if-token 1 --if-owner bob "$LOCK"
    run -64 ddblock break --yes --if-token 0 "$LOCK"
    run -64 ddblock break --yes --if-owner "" "$LOCK"
    run -75 ddblock run -n "$LOCK" -- true
    run -0 ddblock break --yes --if-token 1 --if-owner alice "$LOCK"
    [[ $output == *'broke the lock "build", held by alice (token 1)' ]]
    expect_end 76 "$holder_pid"
}

@test "list: names are cut for a terminal, and fit it" {
    ddblock run --owner "$(printf 'o%.0s' {1..200})" "$(printf '鍵%.0s' {1..100})" -- true
    run script -qec "stty cols 80; $(printf '%q ' "$DDBLOCK" list "${PLACE[@]}")" /dev/null
    [[ $output == *"鍵…"*"ooo…"* ]]
    run -0 ddblock list
    [[ $output == *"$(printf '鍵%.0s' {1..100})"*"$(printf 'o%.0s' {1..200})"* ]]
}
