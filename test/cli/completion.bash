# completion.bash - what the suites of completion share.
# shellcheck disable=SC2016,SC2034 # the shells of the tests expand, and the suites use the variables

load "${BASH_SOURCE[0]%/*}/helpers"
load "${BASH_SOURCE[0]%/*}/terminal"

COMPLETIONS=$ROOT/cli/completions

setup() {
    use_file
    mkdir "$BATS_TEST_TMPDIR/bin"
    ln -s "$DDBLOCK" "$BATS_TEST_TMPDIR/bin/ddblock"
    PATH=$BATS_TEST_TMPDIR/bin:$PATH
    NAMES=("a b" "it's \"quoted\"" $'two\nlines' "x:y=1" "Schlüssel" '$HOME`id`' '-dash')
}

teardown() {
    close_terminal
}

# make_locks NAME…: free locks of these names.
make_locks() {
    local name
    for name in "$@"; do
        ddblock run -- "$name" -- true
    done
}

commands() {
    "$DDBLOCK" --help | sed -n 's/^  \([a-z][a-z]*\)  *[a-z].*/\1/p' | grep -v '^table$'
    printf 'table %s\n' create check template
}

# The options in a command's help, one on each line.
options_of() {
    # shellcheck disable=SC2068 # a command may be two words
    "$DDBLOCK" help $@ | sed -nE 's/^  (-.,|   ) (--[a-z-]+).*/\2/p' | sort
}

# in_bash LINE WORD…: what bash would offer for the last word, as readline has cut the line.
in_bash() {
    run -0 bash --norc -c '
        source "$1/ddblock.bash"
        COMP_LINE=$2 COMP_POINT=${#2} COMP_WORDS=("${@:3}") COMP_CWORD=$(($# - 3))
        COMP_POINT=${#COMP_LINE}
        _ddblock
        printf "%s\n" "${COMPREPLY[@]}"' bash "$COMPLETIONS" "$@"
}
