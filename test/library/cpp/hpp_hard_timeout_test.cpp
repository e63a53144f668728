/* hpp_hard_timeout_test.cpp - ddblock.hpp: every way to acquire a lock honours a hard timeout, and
 * reports the cause of a failure. */
#include "hpp_case.hpp"

#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

namespace
{

using ddblock::acquire_options;
using ddblock::client;
using std::chrono::steady_clock;

constexpr auto timeout = 300ms;

/* Without a hard timeout, a request that gets no reply takes 5 s or more. */
constexpr auto lateness_max = 3s;

template <typename Call> ddblock_status status_of(Call call)
{
    try {
        call();
    } catch (const ddblock::error &error) {
        return error.status();
    }
    return DDBLOCK_OK;
}

/* Each of these acquires "a", and destroys whatever it got. */
const struct way {
    const char *name;
    ddblock_status (*acquire)(client &, const acquire_options &);
} ways[] = {
    {"acquire",
     [](client &own, const acquire_options &how) {
         return status_of([&] { (void)own.acquire("a", how); });
     }},
    {"acquire with a code",
     [](client &own, const acquire_options &how) {
         std::error_code code;

         (void)own.acquire("a", how, code);
         return static_cast<ddblock_status>(code.value());
     }},
    {"try_acquire_with",
     [](client &own, const acquire_options &how) {
         bool is_busy = false;
         ddblock_status status =
             status_of([&] { is_busy = !own.try_acquire_with("a", how).has_value(); });

         return is_busy ? DDBLOCK_NOT_ACQUIRED : status;
     }},
    {"acquire_all",
     [](client &own, const acquire_options &how) {
         return status_of([&] { (void)own.acquire_all({"a", "b"}, how); });
     }},
    {"acquire_start",
     [](client &own, const acquire_options &how) {
         return status_of([&] { own.acquire_start("a", how).acquire_wait(ddblock::forever); });
     }},
    {"acquire_start, in a lock that waits for its release",
     [](client &own, const acquire_options &how) {
         return status_of([&] {
             ddblock::lock(own.acquire_start("a", how).detach()).acquire_wait(ddblock::forever);
         });
     }},
};

void expect_on_time(client &own, ddblock::milliseconds limit, ddblock_status expected)
{
    for (const way &each : ways) {
        const auto start = steady_clock::now();

        std::fprintf(stderr, "%s, expecting %s\n", each.name, ddblock_status_name(expected));
        EXPECT(each.acquire(own, acquire_options().hard_timeout(limit)) == expected);
        EXPECT(steady_clock::now() - start < limit + lateness_max);
    }
}

void a_free_lock_is_acquired_unless_the_time_has_passed()
{
    auto store = ddblock::store::memory();
    client own(store, options());

    for (auto passed : {0ms, -1ms, -2ms}) {
        expect_on_time(own, passed, DDBLOCK_UNAVAILABLE);
    }
    EXPECT(store.list().empty());
    expect_on_time(own, 1min, DDBLOCK_OK);
}

void a_busy_lock_is_reported_as_busy()
{
    auto store = ddblock::store::memory();
    client own(store, options());
    auto held = own.acquire("a");
    const auto start = steady_clock::now();

    expect_on_time(own, 1s, DDBLOCK_NOT_ACQUIRED);
    EXPECT(!own.try_acquire_with("a", acquire_options().hard_timeout(1h)).has_value());
    EXPECT(steady_clock::now() - start < lease / 2); /* try_acquire_with() still does not wait */
}

/* The table's server is a socket that listens, but never reads a request. */
void an_outage_is_reported_as_one(const ddblock::client_options &kind_of_lock)
{
    const int server = socket(AF_INET, SOCK_STREAM, 0);
    sockaddr_in address{};
    socklen_t size = sizeof(address);

    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    EXPECT(bind(server, reinterpret_cast<sockaddr *>(&address), size) == 0);
    EXPECT(getsockname(server, reinterpret_cast<sockaddr *>(&address), &size) == 0);
    EXPECT(listen(server, 64) == 0);

    auto table = ddblock::dynamodb_options("locks").in_region("us-east-1");

    table.at_endpoint("http://127.0.0.1:" + std::to_string(ntohs(address.sin_port)));
    client own(ddblock::store::dynamodb(table.with_access_key("test", "test")), kind_of_lock);

    expect_on_time(own, timeout, DDBLOCK_UNAVAILABLE);
    close(server);
}

} // namespace

int main()
{
    a_free_lock_is_acquired_unless_the_time_has_passed();
    a_busy_lock_is_reported_as_busy();
    an_outage_is_reported_as_one(options());
    an_outage_is_reported_as_one(options().fail_closed());
    return 0;
}
