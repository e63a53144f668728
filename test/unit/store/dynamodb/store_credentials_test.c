/* store_credentials_test.c - requests to DynamoDB that wait for access keys, and whose
 * keys are refused. */
#include "support/testing.h"

#include "base/clock.h"
#include "unit/store/dynamodb/dynamodb_case.h"

/* The store works until it has a reply. */
static const struct store_reply *await_reply(struct dynamodb_case *c)
{
    const struct store_reply *reply;

    while ((reply = backend_take_reply(c->store)) == NULL) {
        backend_wait(c->store, INSTANT_NEVER);
    }
    return reply;
}

static void await_sent(struct dynamodb_case *c, size_t count)
{
    while (c->http->sent_count < count) {
        backend_wait(c->store, INSTANT_NEVER);
    }
}

/* As dynamodb_case_submit, with time enough. */
static void submit_patiently(struct dynamodb_case *c, uint64_t tag, enum request_kind kind)
{
    struct submission submission = {.tag = tag, .id = &c->id, .owner = "owner"};
    struct request *request = dynamodb_case_ask(c, tag);

    *request = request_of(kind);
    request->give_up_at = instant_add(clock_now(), duration_from_ms(60 * 1000));
    submission.request = request;
    backend_submit(c->store, &submission);
}

TEST(a_hard_timeout_limits_the_wait_for_keys_and_for_a_connection)
{
    struct fake_source *source = fake_source_create();
    struct dynamodb_case c;
    struct submission submission = {.tag = 1, .id = &c.id, .owner = "owner", .request = &c.request};

    dynamodb_case_open_on(&c, source);
    fake_source_hold(source, true);
    c.request = request_of(REQUEST_ACQUIRE);
    c.request.give_up_at = INSTANT_NEVER;
    c.request.park_until = clock_now();
    backend_submit(c.store, &submission);
    assert_contains(await_reply(&c)->message, "credentials did not answer in time");

    fake_source_give(source, "AKID", -1, NULL);
    fake_source_hold(source, false);
    c.request.park_until = instant_add(clock_now(), duration_from_ms(60 * 1000));
    c.request.hard_timeout_at = instant_add(c.request.park_until, duration_from_ms(250));
    backend_submit(c.store, &submission);
    await_sent(&c, 1);
    assert_int_equal(c.http->sent[0].send_by.ns, c.request.hard_timeout_at.ns);
    assert_true(instant_is_never(c.http->sent[0].give_up_at));
    dynamodb_case_close(&c);
}

TEST(requests_wait_for_keys_and_go_in_their_order)
{
    struct fake_source *source = fake_source_create();
    struct dynamodb_case c;

    dynamodb_case_open_on(&c, source);
    fake_source_hold(source, true);
    submit_patiently(&c, 1, REQUEST_ACQUIRE);
    submit_patiently(&c, 2, REQUEST_READ);
    backend_wait(c.store, clock_now());
    assert_int_equal(c.http->sent_count, 0);
    assert_null(backend_take_reply(c.store));
    fake_source_give(source, "AKID", -1, NULL);
    fake_source_hold(source, false);
    await_sent(&c, 2);
    assert_string_equal(c.http->sent[0].target, "DynamoDB_20120810.UpdateItem");
    assert_string_equal(c.http->sent[1].target, "DynamoDB_20120810.GetItem");
    assert_contains(c.http->sent[0].body, "attribute_not_exists");
    fake_http_answer_body(c.http, 1, 200, "{}");
    assert_int_equal(await_reply(&c)->tag, 2);
    submit_patiently(&c, 3, REQUEST_READ); /* now without waiting */
    assert_int_equal(c.http->sent_count, 3);
    assert_int_equal(fake_source_asked(source), 1);
    dynamodb_case_close(&c);
}

TEST(requests_fail_with_the_words_of_the_source)
{
    struct fake_source *source = fake_source_create();
    const struct store_reply *reply;
    struct dynamodb_case c;

    dynamodb_case_open_on(&c, source);
    fake_source_refuse(source, DDBLOCK_NO_CREDENTIALS, "no credentials: not here, not there");
    submit_patiently(&c, 1, REQUEST_ACQUIRE);
    submit_patiently(&c, 2, REQUEST_RENEW);
    for (uint64_t tag = 1; tag <= 2; tag++) {
        reply = await_reply(&c);
        assert_int_equal(reply->tag, tag);
        assert_int_equal(reply->outcome.kind, OUTCOME_FAILED);
        assert_int_equal(reply->outcome.status, DDBLOCK_NO_CREDENTIALS);
        assert_string_equal(reply->message, "no credentials: not here, not there");
    }
    fake_source_give(source, "AKID", -1, NULL); /* the next one asks again */
    submit_patiently(&c, 3, REQUEST_READ);
    await_sent(&c, 1);
    dynamodb_case_close(&c);
}

TEST(a_request_is_given_up_in_time_while_it_waits_for_keys)
{
    struct fake_source *source = fake_source_create();
    const struct store_reply *reply;
    struct dynamodb_case c;

    dynamodb_case_open_on(&c, source);
    fake_source_hold(source, true);
    dynamodb_case_submit(&c, 7, REQUEST_ACQUIRE); /* its time is over already */
    reply = await_reply(&c);
    assert_int_equal(reply->tag, 7);
    assert_int_equal(reply->outcome.kind, OUTCOME_FAILED);
    assert_int_equal(reply->outcome.status, DDBLOCK_UNAVAILABLE);
    assert_int_equal(c.http->sent_count, 0);
    fake_source_give(source, "AKID", -1, NULL);
    fake_source_hold(source, false);
    dynamodb_case_close(&c);
}

TEST(a_request_that_waits_for_keys_can_be_withdrawn)
{
    struct fake_source *source = fake_source_create();
    const struct store_reply *reply;
    struct dynamodb_case c;

    dynamodb_case_open_on(&c, source);
    fake_source_hold(source, true);
    for (uint64_t tag = 1; tag <= 3; tag++) {
        submit_patiently(&c, tag, REQUEST_ACQUIRE);
    }
    backend_withdraw(c.store, 2);
    reply = backend_take_reply(c.store);
    assert_non_null(reply);
    assert_int_equal(reply->tag, 2);
    assert_int_equal(reply->outcome.kind, OUTCOME_FAILED);
    assert_null(backend_take_reply(c.store));
    fake_source_give(source, "AKID", -1, NULL);
    fake_source_hold(source, false);
    await_sent(&c, 2);            /* the others continue */
    backend_withdraw(c.store, 1); /* what was sent is waited for */
    assert_null(backend_take_reply(c.store));
    dynamodb_case_close(&c);
}

/* Keys that were just fetched are refused: there are no others. */
TEST(fresh_keys_that_are_refused_are_a_denial)
{
    struct fake_source *source = fake_source_create();
    const struct store_reply *reply;
    struct dynamodb_case c;

    dynamodb_case_open_on(&c, source);
    fake_source_give(source, "AKID", -1, NULL);
    submit_patiently(&c, 1, REQUEST_READ);
    await_sent(&c, 1);
    fake_http_answer_body(c.http, 0, 400, FAULT("ExpiredTokenException", "x"));
    reply = await_reply(&c);
    assert_int_equal(reply->outcome.status, DDBLOCK_DENIED);
    assert_contains(reply->message, "the keys from the program's function have expired");
    dynamodb_case_close(&c);
}

/* An old key is refused, and the new one comes a moment later: a heartbeat waits for it, and goes
 * out at once when it is there. */
TEST(a_heartbeat_survives_the_rotation_of_keys)
{
    struct fake_source *source = fake_source_create();
    struct submission submission = {.tag = 1, .owner = "owner"};
    struct dynamodb_case c;
    struct instant began;

    dynamodb_case_open_on(&c, source);
    submission.id = &c.id;
    submission.request = &c.request;
    c.request = request_of(REQUEST_RENEW);
    c.request.urgent = true;
    c.request.give_up_at = instant_add(clock_now(), duration_from_ms(60 * 1000));
    fake_source_give(source, "OLD", -1, NULL);
    fake_source_give(source, "OLD", -1, NULL);
    fake_source_give(source, "NEW", -1, NULL);
    began = clock_now();
    backend_submit(c.store, &submission);
    for (size_t i = 0; i < 2; i++) {
        await_sent(&c, i + 1);
        fake_http_answer_body(c.http, i, 400, FAULT("UnrecognizedClientException", "x"));
        assert_null(backend_take_reply(c.store));
    }
    await_sent(&c, 3);
    fake_http_answer_body(c.http, 2, 200, "{}");
    assert_int_equal(await_reply(&c)->outcome.kind, OUTCOME_APPLIED);
    assert_int_equal(fake_source_asked(source), 3);
    assert_true(duration_to_ms(instant_until(began, clock_now())) < 20000); /* usually 2 s */
    dynamodb_case_close(&c);
}

/* If no others come, it fails in time, with what DynamoDB said. */
TEST(a_heartbeat_without_new_keys)
{
    struct fake_source *source = fake_source_create();
    struct submission submission = {.tag = 1, .owner = "owner"};
    struct dynamodb_case c;
    const struct store_reply *reply;
    size_t answered = 0;

    dynamodb_case_open_on(&c, source);
    submission.id = &c.id;
    submission.request = &c.request;
    c.request = request_of(REQUEST_RENEW);
    c.request.urgent = true;
    c.request.give_up_at = instant_add(clock_now(), duration_from_ms(500));
    fake_source_give(source, "OLD", -1, NULL);
    backend_submit(c.store, &submission);
    while ((reply = backend_take_reply(c.store)) == NULL) {
        if (answered < c.http->sent_count) {
            fake_http_answer_body(c.http, answered++, 400, FAULT("ExpiredTokenException", "x"));
        } else {
            backend_wait(c.store, INSTANT_NEVER);
        }
    }
    assert_int_equal(reply->outcome.kind, OUTCOME_FAILED);
    assert_int_equal(reply->outcome.status, DDBLOCK_DENIED);
    assert_contains(reply->message, "have expired");
    dynamodb_case_close(&c);
}
