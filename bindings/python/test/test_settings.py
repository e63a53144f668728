"""The same settings name the same table in both builds of the library."""

import os

import boto3
import pytest
from aws_files import command, configure, keys, show

import ddblock

pytestmark = pytest.mark.usefixtures("home")


PLACE = "endpoint_url = {A}\nregion = eu-west-1\n"
OTHER = "endpoint_url = {B}\nregion = us-west-2\n" + keys("OTHER")
BOTH = "[default]\n" + PLACE + keys("USUAL") + "[profile other]\n" + OTHER
KEY_VARIABLES = {"AWS_ACCESS_KEY_ID": "VARIABLE", "AWS_SECRET_ACCESS_KEY": "s"}
ARN = "arn:aws:dynamodb:ca-central-1:111122223333:table/locks"

# The options and variables, the file ~/.aws/config, and where the request must go.
TABLES = {
    "nothing special": ({}, BOTH, "A eu-west-1 USUAL"),
    "as Notepad saves it": ({}, "\ufeff" + BOTH.replace("\n", "\r\n"), "A eu-west-1 USUAL"),
    "AWS_PROFILE": ({"AWS_PROFILE": "other"}, BOTH, "B us-west-2 OTHER"),
    "an empty AWS_PROFILE": ({"AWS_PROFILE": ""}, BOTH, "A eu-west-1 USUAL"),
    "AWS_DEFAULT_PROFILE": ({"AWS_DEFAULT_PROFILE": "other"}, BOTH, "refused"),
    "a missing profile, and keys": ({"AWS_PROFILE": "nobody", **KEY_VARIABLES}, BOTH, "refused"),
    "an unexpanded path": ({"AWS_SHARED_CREDENTIALS_FILE": "$NO_SUCH/keys"}, BOTH, "refused"),
    "a missing profile": ({"AWS_PROFILE": "nobody"}, BOTH, "refused"),
    "keys in variables": ({"AWS_PROFILE": "other", **KEY_VARIABLES}, BOTH, "B us-west-2 VARIABLE"),
    "the option profile": ({"profile": "other", **KEY_VARIABLES}, BOTH, "B us-west-2 OTHER"),
    "[profile default] first": ({}, "[profile default]\n" + OTHER + BOTH, "B us-west-2 OTHER"),
    "keys beside a command": (
        {},
        "[default]\n" + PLACE + keys("USUAL") + "{command}",
        "A eu-west-1 USUAL",
    ),
    "a command on two lines": ({}, "[default]\n" + PLACE + "{command}  more\n", "refused"),
    "a command in the option's profile, and AWS_DEFAULT_PROFILE": (
        {"profile": "default", "AWS_DEFAULT_PROFILE": "other"},
        "[default]\n" + PLACE + "{command}[profile other]\n" + OTHER,
        "A eu-west-1 COMMAND",
    ),
    "a command in the option's profile": (
        {"profile": "other", "AWS_PROFILE": "default", **KEY_VARIABLES},
        "[default]\n" + OTHER + "{wrong}[profile other]\n" + PLACE + "{command}",
        "A eu-west-1 COMMAND",
    ),
    "both region variables": (
        {"AWS_REGION": "ca-central-1", "AWS_DEFAULT_REGION": "sa-east-1"},
        BOTH,
        "A ca-central-1 USUAL",
    ),
    "a quoted region": ({"AWS_REGION": '"ca-central-1"'}, BOTH, "A ca-central-1 USUAL"),
    "a comment": ({}, BOTH.replace("eu-west-1", "eu-west-1 # Ireland"), "A eu-west-1 USUAL"),
    "a colon": ({}, BOTH.replace("region =", "region:"), "A eu-west-1 USUAL"),
    "brackets in a name": (
        {"AWS_PROFILE": "other[us]"},
        BOTH.replace("other", "other[us]"),
        "B us-west-2 OTHER",
    ),
    "a command beside a start URL": (
        {},
        "[default]\n" + PLACE + "sso_start_url = https://example.com/start\n{command}",
        "A eu-west-1 COMMAND",
    ),
    "no region": ({}, BOTH.replace("region = eu-west-1\n", ""), "A us-east-1 USUAL"),
    "an endpoint's variable": ({"AWS_ENDPOINT_URL": "{B}"}, BOTH, "B eu-west-1 USUAL"),
    "both variables of endpoints": (
        {"AWS_ENDPOINT_URL": "{A}", "AWS_ENDPOINT_URL_DYNAMODB": "{B}"},
        BOTH,
        "B eu-west-1 USUAL",
    ),
    "an endpoint with a path": ({"endpoint": "{A}/path"}, BOTH, "refused"),
    "a missing CA file": ({"AWS_CA_BUNDLE": "missing.pem"}, BOTH, "refused"),
    "a file that is switched off": (
        {"AWS_CONFIG_FILE": os.devnull, "endpoint": "{B}", **KEY_VARIABLES},
        BOTH,
        "B us-east-1 VARIABLE",
    ),
}


@pytest.mark.parametrize("case", TABLES)
def test_which_table(case, home, serve, monkeypatch):
    settings, config, expected = TABLES[case]
    found = []

    def server(name):
        def answer(request):
            found.append(" ".join((name, *reversed(request.signer))))
            request.answer(200, {})

        return serve(answer).url

    parts = {"A": server("A"), "B": server("B")}
    configure(home, config.format(**parts, command=command("COMMAND"), wrong=command("WRONG")))
    settings = {name: value.format(**parts) for name, value in settings.items()}
    for name in filter(str.isupper, list(settings)):
        monkeypatch.setenv(name, settings.pop(name))
    try:
        show(**settings)
    except ddblock.Error:
        found.append("refused")
    assert found == [expected]


@pytest.mark.parametrize(
    ("table", "variables", "host"),
    [
        ("locks", {}, "dynamodb.eu-west-1.amazonaws.com"),
        (ARN, {}, "111122223333.ddb.ca-central-1.amazonaws.com"),
        ("locks", {"AWS_USE_FIPS_ENDPOINT": "true"}, "dynamodb-fips.eu-west-1.amazonaws.com"),
        ("locks", {"AWS_USE_DUALSTACK_ENDPOINT": "true"}, "dynamodb.eu-west-1.api.aws"),
    ],
)
def test_which_endpoint_of_aws(table, variables, host, monkeypatch, caplog):
    """The store is only opened, which sends nothing."""
    for name, value in {"AWS_REGION": "eu-west-1", **KEY_VARIABLES, **variables}.items():
        monkeypatch.setenv(name, value)
    caplog.set_level("INFO", "ddblock")
    with ddblock.dynamodb(table) as store:
        store._connect()
    assert f"keys from the environment, for https://{host}" in caplog.messages


def test_a_session_decides_between_the_variables_for_a_profile(home, dynamodb, monkeypatch):
    configure(home, "[default]\n" + keys("USUAL") + "[profile other]\n" + keys("OTHER"))
    monkeypatch.setenv("AWS_DEFAULT_PROFILE", "other")
    with pytest.raises(ddblock.Error, match="unset AWS_DEFAULT_PROFILE"):
        show(endpoint=dynamodb.url)
    show(endpoint=dynamodb.url, session=boto3.Session())
    assert [key for key, _, _ in dynamodb.signers] == ["OTHER"]


def test_an_error_does_not_quote_an_indented_secret(home):
    configure(home, "[default]\n" + keys("USUAL") + "ca_bundle = a\n  aws_session_token: s3cret\n")
    with pytest.raises(ddblock.Error, match=r"a\\x0A\.\.\.") as raised:
        show(endpoint="https://127.0.0.1:1")
    assert "s3cret" not in str(raised.value)


def test_an_error_does_not_quote_a_password_that_passes_for_the_proxy(home, dynamodb, monkeypatch):
    configure(home, "[default]\n" + keys("USUAL"))
    name = "s3cret" * 11  # too long for DNS, so no query is sent
    monkeypatch.setenv("http_proxy", f"http://ann:p@{name}#1@127.0.0.1:1")
    monkeypatch.setenv("AWS_MAX_ATTEMPTS", "1")
    monkeypatch.delenv("NO_PROXY", raising=False)  # Outside Linux, the tests have it.
    with pytest.raises(ddblock.Error, match="cannot reach") as raised:
        show(endpoint=dynamodb.url)
    assert "s3cret" not in str(raised.value)


@pytest.mark.needs("linux build", "the portable build has the network in Python")
def test_the_build_for_linux_imports_nothing_for_the_network(home, dynamodb, python):
    configure(home, "[default]\n" + command("COMMAND"))
    program = python(f"""
        import sys
        ddblock.dynamodb("locks", endpoint="{dynamodb.url}").show("a")
        print({{"botocore", "ssl", "http.client", "ddblock._portable"}} & set(sys.modules))
        """)
    assert program.ends_quietly() == "set()\n"
