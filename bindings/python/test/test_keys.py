"""Both builds of the library get the same keys from each source, and fail in the same way."""

import json
import os
import shutil
import socket
import sys
import threading
import time
from urllib.parse import parse_qs

import pytest
from aws_files import command, configure, keys, show, showing
from aws_services import ASSUMED, SSO, TOKEN, WEB_VARIABLES, in_seconds, log_in, reply_to, role
from support import BROKEN_PROMISE, eventually

import ddblock

pytestmark = pytest.mark.usefixtures("home")


# The variables, the file ~/.aws/config, and the access key that must sign.
SOURCES = {
    "a role": ({}, ASSUMED + keys("BASE"), "ROLEBASE"),
    "a role from a command": ({}, ASSUMED + "{command}", "ROLECOMMAND"),
    "a web identity": (WEB_VARIABLES, "", "VARIABLETOKEN"),
    "the profile's web identity": (
        WEB_VARIABLES,
        f"[default]\nrole_arn = {role('PROFILE')}\nweb_identity_token_file = token\n",
        "PROFILETOKEN",
    ),
    "a command before a web identity": (WEB_VARIABLES, "[default]\n{command}", "COMMAND"),
    "two sections with a command": (
        {},
        "[profile default]\n{command}[default]\ncredential_process = no-such-program\n",
        "COMMAND",
    ),
    "SSO": ({}, SSO, "SSO"),
    "an instance": (
        {"AWS_EC2_METADATA_DISABLED": "false", "AWS_EC2_METADATA_SERVICE_ENDPOINT": "{url}"},
        "",
        "SERVICE",
    ),
    "a container": ({"AWS_CONTAINER_CREDENTIALS_FULL_URI": "{url}/keys"}, "", "SERVICE"),
}


@pytest.mark.parametrize("case", SOURCES)
def test_which_keys(case, home, dynamodb, services, start, monkeypatch, tmp_path):
    variables, config, key = SOURCES[case]
    configure(home, config.format(command=command("COMMAND", SessionToken=TOKEN)))
    log_in(home)
    (tmp_path / "token").write_text("TOKEN\n")
    for name, value in variables.items():
        monkeypatch.setenv(name, value.format(url=services.url))
    # In a new process, since botocore finds the directory of logins when it is imported.
    program = showing(dynamodb.url)
    start(sys.executable, "-c", program).ends_quietly()
    assert dynamodb.signers == [(key, "eu-west-1", TOKEN)]


def test_a_chain_of_roles_stays_in_its_partition(home, dynamodb, serve, monkeypatch):
    regions = []

    def answer(request):
        regions.append(request.signer[1])
        request.answer(200, reply_to(request))

    monkeypatch.setenv("AWS_ENDPOINT_URL_STS", serve(answer).url)
    first = f"role_arn = {role('FIRST')}\nsource_profile = user\n[profile user]\n" + keys("USER")
    configure(home, ASSUMED.replace("\n", "\nregion = cn-north-1\n", 1) + first)
    show(endpoint=dynamodb.url)
    assert regions == ["cn-north-1", "cn-north-1"]


def test_sts_gets_the_settings_of_a_role_and_the_token_of_its_source(home, dynamodb, services):
    settings = "external_id = outer\nrole_session_name = ann\nduration_seconds = 1800\n"
    config = ASSUMED.replace("source_profile", settings + "source_profile")
    configure(home, config + keys("BASE") + "aws_session_token = base-token\n")
    show(endpoint=dynamodb.url)
    ((_, body, request),) = services.seen
    form = parse_qs(body.decode())
    assert request.headers["X-Amz-Security-Token"] == "base-token"
    assert form["ExternalId"] == ["outer"]
    assert form["RoleSessionName"] == ["ann"]
    assert form["DurationSeconds"] == ["1800"]


@pytest.mark.parametrize(
    ("config", "status", "expected"),
    [
        (ASSUMED + keys("BASE"), 403, "NO_CREDENTIALS"),
        (ASSUMED + keys("BASE"), 503, "UNAVAILABLE"),
        (ASSUMED + keys("BASE"), None, "UNAVAILABLE"),
        ("[default]\ncredential_process = no-such-program\n", 200, "NO_CREDENTIALS"),
        (SSO.replace("work", "logged-out"), 200, "NO_CREDENTIALS"),
        ("[default]\naws_access_key_id =\n", 200, "NO_CREDENTIALS"),
        ("[default]\nsso_account_id = 111122223333\n", 200, "NO_CREDENTIALS"),
    ],
    ids=["denied", "down", "silent", "no command", "logged out", "empty key", "half of SSO"],
)
def test_a_source_that_fails_is_not_replaced_by_the_next(
    config, status, expected, home, dynamodb, services, monkeypatch
):
    configure(home, config)
    services.status = status
    if status is None:
        services.before = lambda request: request.connection.shutdown(socket.SHUT_RDWR)
    monkeypatch.setenv("AWS_CONTAINER_CREDENTIALS_FULL_URI", f"{services.url}/keys")
    with pytest.raises(ddblock.Error) as raised:
        show(endpoint=dynamodb.url)
    assert (raised.value.status, dynamodb.signers) == (expected, [])
    assert all(request.path != "/keys" for request in services.connections)


def test_a_container_whose_service_fails_does_not_get_the_keys_of_its_host(
    dynamodb, services, serve, monkeypatch
):
    container = serve(lambda request: request.answer(200, {}))
    monkeypatch.setenv("AWS_CONTAINER_CREDENTIALS_FULL_URI", f"{container.url}/keys")
    monkeypatch.setenv("AWS_EC2_METADATA_SERVICE_ENDPOINT", services.url)
    monkeypatch.setenv("AWS_EC2_METADATA_DISABLED", "false")
    with pytest.raises(ddblock.Error, match="container"):
        show(endpoint=dynamodb.url)
    assert container.seen != []
    assert (services.seen, dynamodb.signers) == ([], [])


def test_an_open_store_keeps_its_identity_if_the_environment_changes(
    home, dynamodb, services, monkeypatch, tmp_path
):
    (tmp_path / "token").write_text("TOKEN")
    for name, value in WEB_VARIABLES.items():
        monkeypatch.setenv(name, value)
    with ddblock.dynamodb("locks", endpoint=dynamodb.url) as store:
        store._connect()
        monkeypatch.setenv("AWS_ROLE_ARN", role("OTHER"))
        monkeypatch.setenv("AWS_ENDPOINT_URL_STS", dynamodb.url)
        store.show("a")
    assert dynamodb.signers == [("VARIABLETOKEN", "eu-west-1", TOKEN)]


@pytest.mark.parametrize("reply", [200, 400])
def test_no_message_quotes_a_secret_from_sts(
    reply, home, dynamodb, services, monkeypatch, tmp_path
):
    secret = "S3CRET" * 10
    bodies = {
        200: f"<AssumeRoleWithWebIdentityResponse><SecretAccessKey>{secret}",
        400: f"<E><Error><Code>Invalid</Code><Message>{secret}</Message></Error></E>",
    }
    services.before = lambda request: request.answer(reply, bodies[reply].encode())
    (tmp_path / "token").write_text(secret)
    for name, value in WEB_VARIABLES.items():
        monkeypatch.setenv(name, value)
    with pytest.raises(ddblock.Error, match="web identity") as raised:
        show(endpoint=dynamodb.url)
    assert "S3CRET" not in str(raised.value), BROKEN_PROMISE


def test_sts_must_have_a_certificate_that_the_store_trusts(
    home, dynamodb, services, serve, pem, monkeypatch
):
    sts = serve(services.before, pem)
    configure(home, ASSUMED + keys("BASE"))
    monkeypatch.setenv("AWS_ENDPOINT_URL_STS", sts.url)
    monkeypatch.setenv("REQUESTS_CA_BUNDLE", pem)
    with pytest.raises(ddblock.Error, match="certificate"):
        show(endpoint=dynamodb.url)
    assert sts.seen == []
    show(endpoint=dynamodb.url, ca_file=pem)
    monkeypatch.setenv("AWS_CA_BUNDLE", pem)
    show(endpoint=dynamodb.url)
    assert len(sts.seen) == 2


@pytest.mark.parametrize(
    ("variable", "config"),
    [
        pytest.param("AWS_ENDPOINT_URL_STS", ASSUMED + keys("BASE"), id="STS"),
        pytest.param("AWS_ENDPOINT_URL_SSO", SSO, id="SSO"),
        pytest.param("AWS_ENDPOINT_URL_SSO_OIDC", SSO, id="a renewal"),
        pytest.param(
            "AWS_CONTAINER_CREDENTIALS_FULL_URI",
            "",
            id="a container",
            marks=pytest.mark.needs("linux build", "botocore takes no CA file for a container"),
        ),
    ],
)
def test_each_source_finds_a_ca_file_below_a_tilde(
    variable, config, home, dynamodb, services, serve, pem, start, monkeypatch
):
    source = serve(services.before, pem)
    configure(home, config)
    client = {"clientId": "id", "clientSecret": "s", "registrationExpiresAt": in_seconds(9999)}
    log_in(
        home, expiresAt=in_seconds(-60 if "OIDC" in variable else 3600), refreshToken="r", **client
    )
    shutil.copy(pem, home / "ca.pem")
    monkeypatch.setenv("AWS_CA_BUNDLE", "~/ca.pem")
    monkeypatch.setenv(variable, source.url)
    errors = start(sys.executable, "-c", showing(dynamodb.url)).communicate()[1]
    assert source.seen, errors


def test_sso_is_asked_for_the_profiles_account_and_role(home, dynamodb, services, start):
    configure(home, SSO)
    log_in(home)
    program = showing(dynamodb.url)
    start(sys.executable, "-c", program).ends_quietly()
    ((_, _, request),) = services.seen
    query = parse_qs(request.path.partition("?")[2])
    assert query == {"account_id": ["111122223333"], "role_name": ["dev"]}


@pytest.mark.parametrize("value", ["password", "file"])
def test_a_containers_service_gets_its_token(value, dynamodb, services, monkeypatch, tmp_path):
    (tmp_path / "file").write_text("password")
    monkeypatch.setenv("AWS_CONTAINER_CREDENTIALS_FULL_URI", f"{services.url}/keys")
    monkeypatch.setenv("AWS_CONTAINER_AUTHORIZATION_TOKEN" + "_FILE" * (value == "file"), value)
    show(endpoint=dynamodb.url)
    assert [request.headers["Authorization"] for request in services.connections] == ["password"]


def test_an_instances_keys_bypass_the_proxy(dynamodb, services, serve, monkeypatch):
    proxy = serve(lambda request: request.answer(200, {}))  # It answers for the table.
    monkeypatch.delenv("NO_PROXY", raising=False)  # Outside Linux, the tests have it.
    monkeypatch.setenv("http_proxy", proxy.url)
    monkeypatch.setenv("AWS_EC2_METADATA_SERVICE_ENDPOINT", services.url)
    monkeypatch.setenv("AWS_EC2_METADATA_DISABLED", "false")
    show(endpoint=dynamodb.url)
    assert [operation for operation, _, _ in proxy.seen] == ["GetItem"]


@pytest.mark.needs("portable build", "on Linux, no keys need boto3")
def test_botocore_sends_once_and_reports_the_keys_expiry(services, tmp_path, monkeypatch):
    from ddblock._botocore import _ask_botocore

    def give_up():
        raise TimeoutError

    monkeypatch.delenv("AWS_MAX_ATTEMPTS")
    (tmp_path / "token").write_text("TOKEN")
    settings = {"provider": "assume-role-with-web-identity", "token_file": "token"}
    settings |= {"RoleArn": role("ROLE"), "sts_url": services.url, "region": "eu-west-1"}
    expiration = json.loads(_ask_botocore(settings, lambda: None).text)["Expiration"]
    assert in_seconds(3000) < expiration <= in_seconds(3600)
    services.status = 503
    assert _ask_botocore(settings, lambda: None).status == 503
    assert _ask_botocore(settings, give_up).status != 200
    assert len(services.seen) == 2


@pytest.mark.needs("portable build", "on Linux, no keys need boto3")
def test_a_containers_service_is_not_asked_again_after_giving_up(services, monkeypatch):
    from ddblock._botocore import _ask_botocore

    def give_up():
        raise TimeoutError

    services.status = 503
    settings = {"provider": "container-role", "AWS_CONTAINER_CREDENTIALS_FULL_URI": services.url}
    mocked_sleeps = []
    monkeypatch.setattr(time, "sleep", mocked_sleeps.append)
    assert _ask_botocore(settings, give_up).status == 503
    assert len(services.seen) == 1
    assert not mocked_sleeps


@pytest.mark.needs("portable build", "on Linux, the library runs the command")
def test_a_command_has_a_time_limit(monkeypatch):
    from ddblock import _command

    monkeypatch.setattr(_command, "_TIMEOUT", 0.2)
    with pytest.raises(TimeoutError):
        _command.output_of(f'"{sys.executable}" -c "import time; time.sleep(5)"', 10, lambda: None)


def test_a_command_cannot_read_the_programs_input(home, dynamodb, start, tmp_path):
    configure(home, "[default]\n" + command("COMMAND"))
    file = tmp_path / "COMMAND.py"
    file.write_text("import sys; sys.stdin.read(); " + file.read_text())
    source = showing(dynamodb.url)
    program = start(sys.executable, "-c", source + "; print(input())")
    program.say("mine")
    assert program.ends_quietly() == "mine\n"


def test_a_command_has_a_shell(home, dynamodb, monkeypatch):
    monkeypatch.setenv("STAGE", "PROD")
    word = "%STAGE%" if os.name == "nt" else "$STAGE"
    configure(home, "[default]\n" + command("PROD").replace("PROD", word))
    show(endpoint=dynamodb.url)
    assert dynamodb.signers[0][0] == "PROD"


@pytest.mark.parametrize("source", ["while True: print('x')", "print(OUTPUT); exit(1)"])
def test_a_command_must_end_well(source, home, dynamodb, tmp_path):
    configure(home, "[default]\n" + command("COMMAND"))
    output = json.dumps({"Version": 1, "AccessKeyId": "COMMAND", "SecretAccessKey": "s"})
    (tmp_path / "COMMAND.py").write_text(source.replace("OUTPUT", repr(output)))
    with pytest.raises(ddblock.Error) as raised:
        show(endpoint=dynamodb.url)
    assert (raised.value.status, dynamodb.signers) == ("NO_CREDENTIALS", [])


@pytest.mark.needs("posix", "process groups")
def test_close_kills_a_command_that_hangs(home, dynamodb, silent_server, start, tmp_path):
    configure(home, "[default]\n" + command("COMMAND"))
    hang = f"import socket; socket.create_connection({silent_server.getsockname()}).recv(1)"
    (tmp_path / "COMMAND.py").write_text(hang)
    source = f"""if True:
        import ddblock, threading
        with ddblock.dynamodb("locks", endpoint="{dynamodb.url}") as store:
            threading.Thread(target=store.lock("a").acquire).start()
            input()
        input()
        """
    program = start(sys.executable, "-c", source, start_new_session=True)  # It has no terminal.
    connection, _ = silent_server.accept()
    program.say("close")
    with connection:
        connection.settimeout(30)  # half of the command's own limit
        assert connection.recv(1) == b""


def test_an_outage_while_a_login_is_renewed_is_no_reason_to_log_in(home, dynamodb, services, start):
    configure(home, SSO)
    client = {"clientId": "id", "clientSecret": "s", "registrationExpiresAt": in_seconds(9999)}
    log_in(home, expiresAt=in_seconds(-60), refreshToken="once", **client)
    services.status = 503
    program = showing(dynamodb.url)
    report = "import sys; sys.excepthook = lambda kind, error, trace: print(error.status); "
    assert start(sys.executable, "-c", report + program).line() == "UNAVAILABLE"


def test_a_command_runs_once_for_many_threads(home, dynamodb, tmp_path):
    configure(home, "[default]\n" + command("COMMAND", Expiration=in_seconds(3600)))
    with ddblock.dynamodb("locks", endpoint=dynamodb.url) as store:
        threads = [threading.Thread(target=store.show, args=["a"]) for _ in range(10)]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
    assert (len(dynamodb.signers), (tmp_path / "runs").read_text()) == (10, "x")


def test_keys_are_renewed_before_they_expire(home, dynamodb):
    configure(home, "[default]\n" + command("COMMAND", Expiration=in_seconds(24)))
    with ddblock.dynamodb("locks", endpoint=dynamodb.url) as store:
        store.show("a")
        command("COMMAND", SessionToken="new", Expiration=in_seconds(3600))
        eventually(lambda: (time.sleep(0.5), store.show("a")) and dynamodb.signers[-1][2] == "new")


@pytest.mark.parametrize("source", ["keys", "command"])
def test_refused_keys_are_read_again(source, home, dynamodb):
    def log_in_as(key):
        configure(home, "[default]\n" + (keys if source == "keys" else command)(key))

    def refuse_old_keys(request):
        if request.signer[0] == "OLD":
            request.answer(400, {"__type": "com.amazon.coral.service#ExpiredTokenException"})
        else:
            request.answer(200, {})

    def works():
        try:
            return store.show("a")
        except ddblock.Error:
            time.sleep(0.5)

    log_in_as("OLD")
    with ddblock.dynamodb("locks", endpoint=dynamodb.url) as store:
        store.show("a")
        log_in_as("NEW")
        dynamodb.before = refuse_old_keys
        eventually(works)


@pytest.mark.needs("portable build", "on Linux, no keys need boto3")
def test_only_keys_that_need_boto3_ask_for_it(home, dynamodb, services, python):
    assumed = f"[profile other]\nrole_arn = {role('ROLE')}\nsource_profile = default\n"
    configure(home, "[default]\n" + command("COMMAND") + assumed)
    program = python(f"""
        import sys
        ddblock.dynamodb("locks", endpoint="{dynamodb.url}").show("a")
        assert "botocore" not in sys.modules
        sys.modules["botocore"] = None
        try:
            ddblock.dynamodb("locks", endpoint="{dynamodb.url}", profile="other").show("a")
        except ddblock.Error as error:
            print(error.status, error)
        """)
    output = program.ends_quietly()
    assert output.startswith("NO_CREDENTIALS ")
    assert "pip install boto3" in output
