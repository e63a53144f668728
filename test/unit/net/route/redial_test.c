/* redial_test.c - the spare socket, with a real port on the loopback and in simulated time. */
#include "support/testing.h"

#include <unistd.h>

#include "net/route/redial.h"
#include "unit/net/silent_port.h"

static struct instant at(int64_t ms)
{
    return (struct instant){duration_from_ms(ms).ns};
}

static struct redial watch(const struct silent_port *port)
{
    struct redial redial;

    redial_init(&redial);
    redial_watch(&redial, (const struct sockaddr *)&port->address, port->size, at(0));
    return redial;
}

static void notice_end_of_outage(int family)
{
    struct silent_port port = silent_port_open(family);
    struct redial redial = watch(&port);
    int accepted;
    char byte;

    for (int ms = 250; ms <= 1000; ms += 250) {
        assert_int_equal(redial_step(&redial, at(ms - 1)), REDIAL_NO_NEWS);
        assert_int_equal(redial_step(&redial, at(ms)), REDIAL_DUE);
        if (ms == 1000) {
            silent_port_answer(&port);
        }
        redial_dial(&redial, at(ms));
    }
    silent_port_await(redial.spare);
    assert_int_equal(redial_step(&redial, at(1001)), REDIAL_CONNECTED);
    accepted = accept4(port.listener, NULL, NULL, SOCK_CLOEXEC);
    assert_int_equal(read(accepted, &byte, 1), 0);
    (void)close(accepted);
    (void)close(port.listener);
}

TEST(the_spare_notices_the_end_of_an_outage_and_sends_no_data)
{
    notice_end_of_outage(AF_INET);
}

TEST(the_spare_notices_the_end_of_an_outage_over_ipv6)
{
    notice_end_of_outage(AF_INET6);
}

TEST(there_is_one_spare_and_only_while_somebody_asks)
{
    struct silent_port port = silent_port_open(AF_INET);
    struct redial redial = watch(&port);
    int first;

    redial_dial(&redial, at(250));
    first = redial.spare;
    redial_dial(&redial, at(250));
    assert_int_equal(redial.spare, first);
    redial_watch(&redial, (const struct sockaddr *)&port.address, port.size, at(499));
    assert_int_equal(redial_step(&redial, at(500)), REDIAL_DUE);
    assert_int_equal(redial.spare, -1);
    assert_int_equal(redial_step(&redial, at(60000)), REDIAL_NO_NEWS);
    (void)close(port.listener);
}

TEST(a_refusal_is_no_success)
{
    struct silent_port port = silent_port_open(AF_INET);
    struct redial redial = watch(&port);

    (void)close(port.listener);
    redial_dial(&redial, at(250));
    silent_port_await(redial.spare);
    assert_int_equal(redial_step(&redial, at(251)), REDIAL_NO_NEWS);
    assert_int_equal(redial.spare, -1);
}
