# completion_bash.bats - bash completes commands, options and their values. completion.bats has the rest.

load completion

@test "bash: exactly the options of each command" {
    local command words
    while read -r command; do
        echo "$command"
        read -ra words <<<"$command"
        [ "$command" != "table template" ] || words+=(iam)
        in_bash "ddblock ${words[*]} --" ddblock "${words[@]}" --
        diff <(options_of "$command") <(sort <<<"$output")
    done < <(commands)
}

@test "bash: commands and subcommands" {
    in_bash "ddblock " ddblock ""
    for command in run acquire release status show list watch break table doctor help; do
        [[ $'\n'$output$'\n' == *$'\n'$command$'\n'* ]]
    done
    in_bash "ddblock help table c" ddblock help table c
    [ "$output" = $'create\ncheck' ]
    in_bash "ddblock table " ddblock table ""
    [ "$output" = $'create\ncheck\ntemplate\n--help' ]
    in_bash "ddblock table template c" ddblock table template c
    [ "$output" = cloudformation ]
    in_bash "ddblock show build --js" ddblock show build --js
    [ "$output" = --json ]
}

@test "bash: values of options" {
    in_bash "ddblock run --on-lost k" ddblock run --on-lost k
    [ "$output" = kill ]
    in_bash "ddblock run --on-lost=" ddblock run --on-lost = ""
    [ "$output" = $'term\nkill\nignore' ]
    in_bash "ddblock run --lease " ddblock run --lease ""
    [ -z "$output" ]
    : >"$BATS_TEST_TMPDIR/a file"
    in_bash "ddblock status --hold-file $BATS_TEST_TMPDIR/a" ddblock status --hold-file "$BATS_TEST_TMPDIR/a"
    [ "$output" = "$BATS_TEST_TMPDIR/a file" ]
}
