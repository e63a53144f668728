# completion.bats - completing words in bash, zsh and fish: the shells themselves do it.
# shellcheck disable=SC2016 # the shells of the tests expand

load ../../cli/completion

in_fish() {
    local -x XDG_{CONFIG,DATA}_HOME="$BATS_TEST_TMPDIR" # fish creates its directories there
    run -0 fish --no-config -c 'source $argv[1]/ddblock.fish; complete -C $argv[2]' "$COMPLETIONS" "$1"
}

# names_come_back LINE WORD…: each of the names stands among the replies as a shell reads it.
names_come_back() {
    in_bash "$@"
    local reply name
    local -a replies=()
    eval "replies=($output)"
    for name in "${NAMES[@]}"; do
        for reply in "${replies[@]}"; do
            [ "$reply" != "$name" ] || continue 2
        done
        echo "missing: $name"
        return 1
    done
    [ "${#replies[@]}" -eq "${#NAMES[@]}" ]
}

@test "bash: names of locks in a file, whatever they contain" {
    make_locks "${NAMES[@]}"
    names_come_back "ddblock show --file ${PLACE[1]} " ddblock show --file "${PLACE[1]}" ""
    names_come_back "ddblock watch --file=${PLACE[1]} x " ddblock watch --file = "${PLACE[1]}" x ""
    export DDBLOCK_FILE=${PLACE[1]}
    names_come_back "ddblock run " ddblock run ""
    in_bash "ddblock run x:" ddblock run x :
    [ "$output" = "y=1" ]
    in_bash 'ddblock run a' ddblock run a
    [ "$output" = 'a\ b' ]
}

@test "bash: names of locks in a table" {
    TABLE="cli_completion_$$"
    use_dynamodb
    "$DDBLOCK" table create "${PLACE[@]:0:2}" "$TABLE"
    make_locks "${NAMES[@]}"
    # Completion waits for a second, which a busy machine may need more than once.
    wait_until names_come_back "ddblock show ${PLACE[*]} " ddblock show "${PLACE[@]}" ""
}

@test "bash: any command after the lock of run" {
    in_bash "ddblock run lock -- bas" ddblock run lock -- bas
    [[ $'\n'$output$'\n' == *$'\nbash\n'* ]]
    in_bash "ddblock run lock -- ls --le" ddblock run lock -- ls --le
    [[ $output != *--lease* ]]
}

@test "completion gives up soon on a store that does not answer, and creates nothing" {
    local started=$SECONDS
    printf '#!/bin/sh\ncase $1 in list) exec sleep infinity ;; *) exec %s "$@" ;; esac\n' "$DDBLOCK" \
        >"$BATS_TEST_TMPDIR/slow"
    chmod +x "$BATS_TEST_TMPDIR/slow"
    in_bash "$BATS_TEST_TMPDIR/slow show " "$BATS_TEST_TMPDIR/slow" show ""
    [ -z "$output" ]
    echo "$((SECONDS - started)) s"
    [ $((SECONDS - started)) -le 15 ]
    in_bash "ddblock show --file $BATS_TEST_TMPDIR/none " ddblock show --file "$BATS_TEST_TMPDIR/none" ""
    [ -z "$output" ]
    [ ! -e "$BATS_TEST_TMPDIR/none" ]
}

@test "bash: the Tab key" {
    make_locks "a b"
    open_terminal 150 60 # space for all options
    type_text "source $COMPLETIONS/ddblock.bash; PATH=$BATS_TEST_TMPDIR/bin:\$PATH; cd $BATS_TEST_TMPDIR; clear; echo sourced"
    press Enter
    wait_for '^sourced$'
    wait_for '^ready> *$'
    type_text "ddblock sho"
    press Tab
    type_text "--fi"
    press Tab
    type_text "lo"
    press C-a C-k # the rest of the path is ambiguous (locks-wal)
    type_text "ddblock show --file locks a"
    press Tab
    wait_for '^ready> ddblock show --file locks a\\ b'
    press Enter
    wait_for '^lock  *"a b"$'
}

@test "zsh: every option of every command, names of locks, commands" {
    command -v zsh >/dev/null || skip "no zsh to test with"
    local command option
    make_locks "a b" "ab:c"
    printf '%s\n' "PS1='ready> '" "PATH=$BATS_TEST_TMPDIR/bin:\$PATH" \
        "fpath=($COMPLETIONS \$fpath); autoload -Uz compinit; compinit -D -u" \
        "LISTMAX=500; unsetopt automenu; cd $BATS_TEST_TMPDIR" "unset HISTFILE" >"$BATS_TEST_TMPDIR/.zshrc"
    open_terminal 150 60 "exec env LC_ALL=C.UTF-8 ZDOTDIR='$BATS_TEST_TMPDIR' zsh -i"
    while read -r command; do
        [ "$command" != "table template" ] || command+=" iam"
        type_text "ddblock $command --"
        press Tab Tab # the first writes what all have in common
        for option in $(options_of "${command% iam}"); do
            wait_for "\\(^\\|  \\)$option\\( \\|\$\\)"
        done
        press C-u C-l
    done < <(commands)
    type_text "ddblock show --file locks a"
    press Tab
    wait_for 'a\\ b  *ab:c'
    type_text " "
    press Tab
    press C-u
    type_text "ddblock show --file=locks a\\ "
    press Tab
    wait_for '^ready> ddblock show --file=locks a\\ b'
    press C-u
    type_text "ddblock run --on-lost=k"
    press Tab
    wait_for '^ready> ddblock run --on-lost=kill'
    press C-u
    type_text "ddblock show build --js"
    press Tab
    wait_for '^ready> ddblock show build --json'
    press C-u
    type_text "ddblock rele"
    press Tab
    wait_for '^ready> ddblock release'
}

@test "fish: every option of every command, names of locks, values" {
    command -v fish >/dev/null || skip "no fish to test with"
    local command
    make_locks "${NAMES[@]}"
    while read -r command; do
        echo "$command"
        [ "$command" != "table template" ] || command+=" iam"
        in_fish "ddblock $command --"
        diff <(options_of "${command% iam}") <(cut -f 1 <<<"$output" | sort)
    done < <(commands)
    in_fish "ddblock show build --js"
    [[ $output == --json* ]]
    in_fish "ddblock show --file ${PLACE[1]} "
    [[ $'\n'$output$'\n' == *$'\na b\n'* ]]
    [[ $'\n'$output$'\n' == *$'\nx:y=1\n'* ]]
    [[ $output != *two* ]] # a newline cannot be shown
    in_fish "ddblock run --on-lost=k"
    [ "$output" = --on-lost=kill ]
    in_fish "ddblock run x -- bas"
    [[ $output == *bash* ]]
    in_fish "ddblock table template t"
    [ "$output" = terraform ]
    in_fish "ddblock rele"
    [[ $output == "release"* ]]
}
