"""When DynamoDB refuses a store's keys, both builds of the library use the newer ones that their
source has. test/unit/store/dynamodb/refused_keys_test.c checks the limits of that.
"""

import threading
import time
from concurrent.futures import ThreadPoolExecutor

import boto3
import pytest
from aws_files import command, configure
from aws_services import in_seconds
from botocore.credentials import Credentials
from support import eventually

import ddblock

ITEMS = [{"Put": {"TableName": "rows", "Item": {"id": {"S": "a"}}}}]


class Account:
    """A source of keys, and a table that refuses the key OLD once the source has a new one."""

    def __init__(self, home, serve):
        self.home = home
        self.key = "OLD"
        self.code = None
        self.server = serve(self.answer)
        self.write_profile()

    def replace_keys(self, code):
        self.key, self.code = "NEW", code
        self.write_profile()

    def write_profile(self):
        configure(self.home, "[default]\n" + command(self.key, Expiration=in_seconds(3600)))

    def answer(self, request):
        if self.code and request.signer[0] == "OLD":
            request.answer(400, {"__type": f"com.amazon.coral.service#{self.code}"})
        else:
            request.answer(200, {"Attributes": {"fencingToken": {"N": "1"}}})


@pytest.fixture
def account(home, serve):
    return Account(home, serve)


@pytest.fixture(params=["command", "session"])
def locks(request, account):
    options = {"endpoint": account.server.url, "region": "eu-west-1", "lease": 600}
    if request.param == "session":
        options["session"] = boto3.Session(region_name="eu-west-1")
        options["session"].get_credentials = lambda: Credentials(account.key, "s")
    with ddblock.dynamodb("locks", **options) as store:
        yield store


def test_keys_that_come_while_a_request_is_in_flight_are_used(account, locks):
    in_flight, replaced = threading.Event(), threading.Event()

    def delay_reads(request):
        if request.operation == "GetItem":
            in_flight.set()
            replaced.wait(60)
        account.answer(request)

    account.server.before = delay_reads
    with locks.lock("a") as held, ThreadPoolExecutor() as threads:
        shown = threads.submit(locks.show, "b")
        assert in_flight.wait(60)
        account.replace_keys("ExpiredTokenException")
        held.commit(ITEMS, timeout=60)  # This fetches the new keys.
        replaced.set()
        shown.result()


def test_a_wrong_secret_is_read_again(account, locks):
    def works():
        try:
            return locks.show("a")
        except ddblock.Error:
            time.sleep(0.5)

    locks.show("a")
    account.replace_keys("InvalidSignatureException")
    eventually(works)


def test_keys_that_expire_just_after_they_came_are_replaced_at_once(account, locks):
    locks.show("a")
    account.replace_keys("ExpiredTokenException")
    with locks.lock("a"):
        pass


def test_keys_that_expire_while_a_table_is_created_are_replaced(account, locks):
    def expire_at_first_request(request):
        account.replace_keys("ExpiredTokenException")
        if request.signer[0] == "OLD":
            account.answer(request)
        else:
            request.answer(400, {"__type": "x#ValidationException", "message": "signed with NEW"})

    account.server.before = expire_at_first_request
    with pytest.raises(ddblock.Error, match="signed with NEW"):
        locks.create_table()


def test_a_store_waits_for_its_instances_service_instead_of_using_new_files(
    home, account, services, monkeypatch, caplog
):
    def refuse(request):
        request.answer(400, {"__type": "com.amazon.coral.service#ExpiredTokenException"})

    configure(home, "")
    monkeypatch.setenv("AWS_EC2_METADATA_SERVICE_ENDPOINT", services.url)
    monkeypatch.setenv("AWS_EC2_METADATA_DISABLED", "false")
    store = ddblock.dynamodb("locks", endpoint=account.server.url)
    with ThreadPoolExecutor() as threads, store:
        store.lock("a").acquire(timeout=60).release()
        account.write_profile()
        services.status = 503
        account.server.before = refuse
        waiter = threads.submit(store.lock("a").acquire, timeout=60)
        eventually(lambda: waiter.done() or "still trying" in caplog.text)
        assert not waiter.done()
    assert {request.signer[0] for _, _, request in account.server.seen} == {"SERVICE"}
