"""No source of keys puts a secret into a log or an error. test_routes.py has the proxies."""

import asyncio
import hashlib
import json
import logging
import os
import sys
import traceback
from dataclasses import dataclass
from datetime import datetime, timedelta, timezone
from unittest import mock

import boto3
import pytest
from aws_files import command, configure, show, showing
from aws_services import ASSUMED, MARK, SSO, TOKEN, WEB_VARIABLES, in_seconds, log_in, reply_to
from botocore.credentials import RefreshableCredentials
from botocore.exceptions import EndpointConnectionError
from support import BROKEN_PROMISE

import ddblock

pytestmark = pytest.mark.usefixtures("home")

KEYS = f"aws_access_key_id = KEY\naws_secret_access_key = {MARK}\naws_session_token = {TOKEN}\n"
OUTPUT = {"Version": 1, "AccessKeyId": "KEY", "SecretAccessKey": MARK, "SessionToken": MARK}
CONTAINER = {
    "AWS_CONTAINER_CREDENTIALS_FULL_URI": f"{{url}}/{MARK}?id={MARK}",
    "AWS_CONTAINER_AUTHORIZATION_TOKEN": MARK,
}
INSTANCE = {"AWS_EC2_METADATA_SERVICE_ENDPOINT": "{url}", "AWS_EC2_METADATA_DISABLED": "false"}

# The variables, and the file ~/.aws/config.
SERVICES = {
    "role": ({"AWS_ENDPOINT_URL_STS": "{url}"}, ASSUMED + KEYS),
    "web identity": ({"AWS_ENDPOINT_URL_STS": "{url}", **WEB_VARIABLES}, ""),
    "SSO": ({"AWS_ENDPOINT_URL_SSO": "{url}"}, SSO),
    "renewal of SSO": ({"AWS_ENDPOINT_URL_SSO_OIDC": "{url}"}, SSO),
    "container": (CONTAINER, ""),
    "instance": (INSTANCE, ""),
}


def refuse(request):
    """Like STS with a wrong signature, it quotes the token that it was sent."""
    token = request.headers["X-Amz-Security-Token"] or request.headers["Authorization"]
    error = f"<Code>SignatureDoesNotMatch</Code><Message>x-amz-security-token:{token}</Message>"
    request.answer(403, f"<ErrorResponse><Error>{error}</Error></ErrorResponse>".encode())


def cut(request):
    """Ends the JSON or XML early, but after its secrets."""
    request.answer(200, reply_to(request).removesuffix(b"}").partition(b"</Expiration>")[0])


BEHAVIOURS = {
    "answers": lambda request: request.answer(200, reply_to(request)),
    "cuts its reply": cut,
    "refuses": refuse,
    "has an unknown CA": None,
}


@pytest.fixture
def ask(home, dynamodb, services, monkeypatch, caplog, capfd):
    """Reads a lock. Returns "OK" or the error, and checks that nothing leaks."""

    def ask(**options):
        try:
            with caplog.at_level(logging.DEBUG):
                show(endpoint=dynamodb.url, **options)
            result = "OK"
        except ddblock.Error:
            result = traceback.format_exc()
        assert MARK not in "".join([result, caplog.text, *capfd.readouterr()]), BROKEN_PROMISE
        return result

    # botocore has found the directory of logins when it was imported.
    for provider in "credentials.SSOProvider", "tokens.SSOTokenProvider":
        monkeypatch.setattr(f"botocore.{provider}._SSO_TOKEN_CACHE_DIR", f"{home}/.aws/sso/cache")
    monkeypatch.setattr("botocore.utils.ContainerMetadataFetcher.SLEEP_TIME", 0)
    return ask


@pytest.fixture
def use(home, serve, pem, monkeypatch, tmp_path):
    """Configures a service as the source of keys, and returns its server."""

    def use(service, behaviour):
        server = serve(BEHAVIOURS[behaviour], None if BEHAVIOURS[behaviour] else pem)
        variables, config = SERVICES[service]
        for name, value in variables.items():
            monkeypatch.setenv(name, value.format(url=server.url))
        configure(home, config)
        (tmp_path / "token").write_text(MARK)
        client = {"clientId": "id", "clientSecret": MARK, "registrationExpiresAt": in_seconds(9999)}
        expiry = in_seconds(-60 if service == "renewal of SSO" else 3600)
        log_in(home, expiresAt=expiry, refreshToken=MARK, **client)
        return server

    return use


@pytest.mark.parametrize("behaviour", BEHAVIOURS)
@pytest.mark.parametrize("service", SERVICES)
def test_a_service(service, behaviour, ask, use):
    server = use(service, behaviour)
    assert (ask() == "OK") == (behaviour == "answers")
    assert server.connections


@pytest.mark.parametrize("behaviour", BEHAVIOURS)
@pytest.mark.parametrize("service", ["role", "container"])
def test_a_session(service, behaviour, ask, use):
    server = use(service, behaviour)
    assert ("OK" if behaviour == "answers" else "session failed") in ask(
        session=boto3.Session(region_name="eu-west-1")
    )
    assert server.connections


def test_a_session_still_says_what_the_user_must_do(ask, home):
    def fail():
        raise RuntimeError("unlock the vault")

    configure(home, SSO)
    session = boto3.Session(region_name="eu-west-1")
    assert "Error loading SSO Token" in ask(session=session)
    session.get_credentials = fail
    assert "RuntimeError: unlock the vault" in ask(session=session)


ROLE = "role_arn = arn:aws:iam::111122223333:role/locker\n"


@pytest.mark.parametrize("secret", [f"aws_session_token = {MARK}", f'{{"AnyName": "{MARK}"}}'])
@pytest.mark.parametrize(
    ("settings", "value"),
    [
        (f"{ROLE}source_profile", "base"),
        (f"{ROLE}credential_source", "Environment"),
        (f"{ROLE}web_identity_token_file", "no-such-file"),
        ("sso_account_id = 111122223333\nsso_role_name = locker\nsso_session", "work"),
        ("metadata_service_timeout", "12345"),
    ],
)
def test_a_sessions_error_quotes_no_indented_line(settings, value, secret, ask, home):
    configure(home, f"[default]\n{settings} = {value}\n  {secret}\n")
    assert f"{value}... (cut at a line break" in ask(session=boto3.Session(region_name="eu-west-1"))


def test_a_sessions_region_is_quoted_without_an_indented_line(ask, home):
    configure(home, f"[default]\n{KEYS}region = eu-west-1\n  {MARK}\n")
    assert "eu-west-1... (cut at" in ask(session=boto3.Session())


@pytest.mark.parametrize(
    "error", [OSError(2, "missing", r"C:\new\vault"), RuntimeError(r"cannot read C:\new\vault")]
)
def test_a_backslash_in_a_sessions_error_is_no_line_break(error, ask):
    session = boto3.Session(region_name="eu-west-1")
    session.get_credentials = mock.Mock(side_effect=error)
    assert "vault" in ask(session=session)


def test_a_sessions_error_may_quote_a_long_page(ask):
    """In quadratic time, this would take hours."""
    session = boto3.Session(region_name="eu-west-1")
    session.get_credentials = mock.Mock(side_effect=RuntimeError('<a href="x">' * 200_000))
    assert "<a href" in ask(session=session)


def test_a_sessions_error_may_be_frozen(ask):
    @dataclass(frozen=True)
    class VaultError(Exception):
        reason: str

    session = boto3.Session(region_name="eu-west-1")
    session.get_credentials = mock.Mock(side_effect=VaultError("unlock the vault"))
    assert "VaultError: unlock the vault" in ask(session=session)


def test_a_sessions_early_renewal_still_warns_of_its_failure(ask, caplog):
    keys = {"access_key": "KEY", "secret_key": MARK, "token": MARK, "expiry_time": in_seconds(890)}
    renew = mock.Mock(side_effect=RuntimeError(MARK))
    session = boto3.Session(region_name="eu-west-1")
    session.get_credentials = lambda: RefreshableCredentials.create_from_metadata(keys, renew, "")
    assert ask(session=session) == "OK"
    assert "A renewal of credentials may have failed" in caplog.text
    assert "The error was RuntimeError." in caplog.text


def answer_with_error(code, message):
    error = f"<ErrorResponse><Error><Code>{code}</Code><Message>{message}</Message></Error>"
    return lambda request: request.answer(403, f"{error}</ErrorResponse>".encode())


def test_a_sessions_failed_renewal_names_the_code_of_aws(ask, use, caplog):
    sts = use("role", "answers")
    sts.before = lambda request: request.answer(200, reply_to(request, lifetime=200))
    session = boto3.Session(region_name="eu-west-1")
    assert ask(session=session) == "OK"
    sts.before = answer_with_error("ExpiredToken", f"{TOKEN} is expired")
    assert ask(session=session) == "OK"
    assert "The error was ExpiredToken." in caplog.text


@pytest.mark.parametrize("partition", ["aws", "aws-us-gov"])
def test_a_sessions_error_names_the_denied_role(partition, ask, use):
    caller = f"arn:{partition}:sts::111122223333:assumed-role/base/{MARK}"
    role = f"arn:{partition}:iam::111122223333:role/team/locker"
    message = f"User: {caller} is not authorized to perform: sts:AssumeRole on resource: {role}"
    use("role", "answers").before = answer_with_error("AccessDenied", f"{message} with {TOKEN}")
    error = ask(session=boto3.Session(region_name="eu-west-1"))
    assert f"session failed: AccessDenied from AssumeRole of {role}: " in error


@pytest.mark.parametrize(
    ("service", "behaviour", "words"),
    [
        ("role", "refuses", "SignatureDoesNotMatch from AssumeRole: "),
        ("role", "cuts its reply", " from the provider assume-role: "),
        ("web identity", "refuses", " from AssumeRoleWithWebIdentity: "),
        ("SSO", "refuses", " from GetRoleCredentials: "),
        ("container", "refuses", "CredentialRetrievalError from the provider container-role: "),
    ],
)
def test_a_sessions_error_names_its_source(service, behaviour, words, ask, use):
    use(service, behaviour)
    assert words in ask(session=boto3.Session(region_name="eu-west-1"))


def test_a_sessions_error_names_a_command_as_its_source_without_quoting_it(ask, home):
    with open("vault.py", "w") as file:
        file.write(f"raise SystemExit({MARK!r})")
    configure(home, f'[default]\ncredential_process = "{sys.executable}" vault.py {MARK}\n')
    error = ask(session=boto3.Session(region_name="eu-west-1"))
    assert "CredentialRetrievalError from the provider custom-process: " in error


def test_a_containers_failed_renewal_warns_without_its_reply(ask, use, caplog):
    server = use("container", "answers")
    session = boto3.Session(region_name="eu-west-1")
    assert ask(session=session) == "OK"
    assert "A renewal of credentials may have failed" not in caplog.text
    session.get_credentials()._expiry_time = datetime.now(timezone.utc) + timedelta(minutes=4)
    server.before = lambda request: request.answer(500, reply_to(request))
    assert ask(session=session) == "OK"
    assert "A renewal of credentials may have failed" in caplog.text


class Unprintable(Exception):
    def __str__(self):
        raise ValueError(MARK)


@pytest.mark.parametrize(
    "error",
    [
        EndpointConnectionError(endpoint_url=mock.Mock()),
        EndpointConnectionError(endpoint_url=f"https://[host]/{MARK}"),
        Unprintable(),
    ],
)
def test_an_error_that_cannot_be_described_is_still_reported(error, ask):
    session = boto3.Session(region_name="eu-west-1")
    session.get_credentials = mock.Mock(side_effect=error)
    assert f"session failed: {type(error).__name__}" in ask(session=session)


def test_a_session_works_while_a_test_replaces_the_class_of_loggers(dynamodb):
    session = boto3.Session("KEY", "s", region_name="eu-west-1")
    with mock.patch("logging.Logger"):
        show(endpoint=dynamodb.url, session=session)


@pytest.mark.parametrize("state", ["good", "malformed", "refused"])
@pytest.mark.parametrize("source", ["variables", "config", "credentials", "command", "login"])
def test_a_source_on_this_machine(source, state, ask, home, dynamodb, monkeypatch):
    token = f"{MARK}\x01" if state == "malformed" else TOKEN
    if source == "variables":
        monkeypatch.setenv("AWS_ACCESS_KEY_ID", "KEY")
        monkeypatch.setenv("AWS_SECRET_ACCESS_KEY", MARK)
        monkeypatch.setenv("AWS_SESSION_TOKEN", token)
    elif source == "command":
        line = command("KEY", SecretAccessKey=MARK, SessionToken=token).strip()
        configure(home, f"[default]\n{line} --password {MARK}\n")
    elif source == "login":
        aws_login(home, token, monkeypatch)
    else:
        configure(home, f"[default]\n{KEYS.replace(TOKEN, token)}", source)
    if state == "refused":
        message = f"The Canonical String should have been\n'x-amz-security-token:{token}\n'"
        error = {"__type": "x#InvalidSignatureException", "message": message}
        dynamodb.before = lambda request: request.answer(400, error)
    assert (ask() == "OK") == (state == "good")


def aws_login(home, token, monkeypatch):
    """Linux's build runs the AWS CLI, and the portable one reads its cache."""
    configure(home, "[default]\nlogin_session = ann\n")
    output = json.dumps({**OUTPUT, "SessionToken": token})
    (home / "aws").write_text(f"#!/bin/sh\nprintf %s '{output}'\n")
    (home / "aws").chmod(0o700)
    monkeypatch.setenv("PATH", str(home), prepend=os.pathsep)
    keys = {"accessKeyId": "KEY", "secretAccessKey": MARK, "sessionToken": token}
    keys |= {"expiresAt": in_seconds(3600), "accountId": "111122223333"}
    login = {"accessToken": keys, "refreshToken": MARK, "dpopKey": MARK, "clientId": "id"}
    (home / f"{hashlib.sha256(b'ann').hexdigest()}.json").write_text(json.dumps(login))
    monkeypatch.setenv("AWS_LOGIN_CACHE_DIRECTORY", str(home))
    monkeypatch.setattr("botocore.credentials.EC", object())  # Only a renewal uses awscrt.


def test_a_program_that_has_not_imported_boto3(dynamodb, services, use, python):
    use("renewal of SSO", "answers")
    first = "import logging, sys; logging.basicConfig(level=logging.DEBUG, stream=sys.stdout)\n"
    assert MARK not in python(showing(dynamodb.url), first).ends_quietly(), BROKEN_PROMISE


def test_the_programs_own_client_logs_even_during_a_fetch(ask, use, dynamodb, caplog):
    client = boto3.Session("OWN", "s").client("dynamodb", "eu-west-1", endpoint_url=dynamodb.url)
    sts = use("role", "answers")
    sts.before = lambda request: (client.list_tables(), BEHAVIOURS["answers"](request))
    assert ask(session=boto3.Session(region_name="eu-west-1")) == "OK"
    assert {"botocore.parsers", "urllib3.connectionpool"} <= {each.name for each in caplog.records}


def test_a_task_that_a_fetch_has_started_logs_afterwards(ask, dynamodb, caplog):
    session = boto3.Session("OWN", "s", region_name="eu-west-1")
    client = session.client("dynamodb", endpoint_url=dynamodb.url)
    credentials = session.get_credentials()
    loop = asyncio.new_event_loop()
    tasks = []

    async def list_tables():
        client.list_tables()

    def get_credentials():
        tasks.append(loop.create_task(list_tables()))  # It inherits the context's variables.
        return credentials

    session.get_credentials = get_credentials
    assert ask(session=session) == "OK"
    with caplog.at_level(logging.DEBUG):
        loop.run_until_complete(asyncio.gather(*tasks))
    loop.close()
    assert "botocore.parsers" in {each.name for each in caplog.records}
