#!/usr/bin/env bash
# environment.sh - decides the environment of every test, so that none reads or changes the developer's settings.
#
#     environment.sh COMMAND…     runs the command in it
#     . environment.sh            gives it to this shell
#
# Each runner asks this script when it starts: common.bash, environment.js, environment.c, pytest_environment.py, and
# suite.py for the last release. HOME stays, since git, npm and pip need their settings.

for variable in "${!DDBLOCK_@}"; do
    case ${variable#DDBLOCK_} in
    TEST_* | RELEASE | NODE_PACKAGE | STANDIN | TORTURE* | STRESS_* | JOB_ROUNDS | JOB_SEED) ;; # those of the tests
    *) unset "$variable" ;;
    esac
done
unset variable "${!AWS_@}" {http,https,all,no}_proxy {HTTP,HTTPS,ALL,NO}_PROXY CURL_CA_BUNDLE SSL_CERT_{FILE,DIR}

# These would translate, colour or otherwise change what programs print and do. LANGUAGE counts even with LC_ALL=C.UTF-8.
unset LANGUAGE "${!LC_@}" {NO,FORCE}_COLOR CLICOLOR{,_FORCE} COLORTERM {PY,PYTHON,NODE_DISABLE}_COLORS COLUMNS LINES
unset CRON_TZ BASH_ENV ENV CDPATH POSIXLY_CORRECT TMOUT PROMPT_COMMAND PS0 IGNOREEOF TMUX QUOTING_STYLE TIME_STYLE BLOCK_SIZE
unset NODE_OPTIONS PYTHON{OPTIMIZE,WARNINGS,SAFEPATH,STARTUP,INSPECT,IOENCODING} PYTEST_{ADDOPTS,PLUGINS}
export -n SHELLOPTS BASHOPTS
export LANG=C.UTF-8 SHELL=$BASH INPUTRC=/dev/null # tmux and script(1) run their commands with $SHELL

# With these, each start of Node.js would parse a bundle of certificates, and each start of Python compile its imports.
export DDBLOCK_TEST_REGISTRY_CA=${DDBLOCK_TEST_REGISTRY_CA-${NODE_EXTRA_CA_CERTS-}} # see use_npm_registry in common.bash
unset NODE_EXTRA_CA_CERTS PYTHONDONTWRITEBYTECODE

export DDBLOCK_CONFIG=/dev/null AWS_CONFIG_FILE=/dev/null AWS_SHARED_CREDENTIALS_FILE=/dev/null
export XDG_STATE_HOME=${DDBLOCK_TEST_LOGS:-$(realpath "${BASH_SOURCE[0]%/*}/../..")/build/log}/state
export AWS_EC2_METADATA_DISABLED=true
export AWS_REGION=us-east-1 AWS_ACCESS_KEY_ID=AKIDEXAMPLE AWS_SECRET_ACCESS_KEY=made-up

# A test's own processes may load a prelude again. This tells them to keep what the test has set since.
export DDBLOCK_TEST_ISOLATED=1

[ "${BASH_SOURCE[0]}" != "$0" ] || exec "$@"
