# python.bash - for tests that install the Python package in a fresh environment outside the checkout.

load "${BASH_SOURCE[0]%/*}/../../cli/aws/front"

# python_setup: an empty directory, and tables of the test's own, since each access key has separate ones.
python_setup() {
    need_emulator
    cd "$BATS_TEST_TMPDIR" || return
    unset PYTHONPATH AWS_REGION # The READMEs set no region.
    export AWS_ACCESS_KEY_ID="PYTHON$RANDOM$RANDOM" AWS_ENDPOINT_URL_DYNAMODB=$DDBLOCK_TEST_DYNAMODB_ENDPOINT
}

# example_of DOCUMENT: its blocks of Python, each of which continues the one before. It leaves out those that name their own file.
example_of() {
    awk '/^```/ { inside = $0 == "```python"; next } /^# [a-z_]+\.py$/ { inside = 0 } inside' "$ROOT/$1"
}

# examples_run BIN: the documents' examples, with the python and the ddblock of this directory.
examples_run() {
    "$1/ddblock" table create locks
    "$1/ddblock" table create reports
    local commit='    held.commit([{"Put": {"TableName": "reports", "Item": {"id": {"S": "a"}}}}]); print("committed")'
    [ "$("$1/python" <(cat "$ROOT/examples/first_lock.py"; echo "$commit"))" = $'token 1\ncommitted' ]
    [ "$("$1/python" <(example_of bindings/python/README.md))" = 'token 1' ]
    [ "$("$1/python" <(example_of docs/python/recipes.md))" = $'report of sales with token 1\nrefreshing' ]
    [ "$("$1/ddblock" run --table locks backup -- printenv DDBLOCK_FENCING_TOKEN)" = 2 ]
}
