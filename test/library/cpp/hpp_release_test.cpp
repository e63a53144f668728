/* hpp_release_test.cpp - ddblock.hpp: which locks wait for their release. The store in memory never
 * keeps a caller waiting, so this test looks at the timeout that the library is given. */
#include "hpp_case.hpp"

#include <map>

namespace
{

using ddblock::client;
using ddblock::lock;

/* The timeout with which each handle was released. */
std::map<const ddblock_lock *, int64_t> timeouts_ms;

constexpr int64_t waits = DDBLOCK_FOREVER;
constexpr int64_t returns_at_once = 0;

const struct way {
    const char *name;
    int64_t timeout_ms;
    lock (*get)(client &, const char *id);
} ways[] = {
    {"acquire", waits, [](client &from, const char *id) { return from.acquire(id); }},
    {"acquire_within", waits,
     [](client &from, const char *id) { return from.acquire_within(id, lease); }},
    {"try_acquire", waits,
     [](client &from, const char *id) { return from.try_acquire(id).value(); }},
    {"acquire_all", waits,
     [](client &from, const char *id) { return std::move(from.acquire_all({id}).at(0)); }},
    {"acquire_start", returns_at_once,
     [](client &from, const char *id) { return from.acquire_start(id); }},
    {"never_wait", returns_at_once,
     [](client &from, const char *id) { return from.acquire(id).never_wait(); }},
};

/* Runs a scope that returns the handle of a lock which it has released. */
template <typename Scope> void expect_timeout(const way &origin, const char *how, Scope scope)
{
    client own(ddblock::store::memory(), options());

    timeouts_ms.clear();
    const ddblock_lock *handle = scope(own);

    std::fprintf(stderr, "%s, %s\n", origin.name, how);
    EXPECT(handle != nullptr);
    EXPECT(timeouts_ms.at(handle) == origin.timeout_ms);
}

void a_lock_keeps_its_timeout(const way &origin)
{
    expect_timeout(origin, "destroyed", [&](client &own) { return origin.get(own, "a").get(); });
    expect_timeout(origin, "move-constructed", [&](client &own) {
        lock source = origin.get(own, "a");
        lock target(std::move(source));

        return target.get();
    });
    expect_timeout(origin, "assigned to an empty lock", [&](client &own) {
        lock target;

        target = origin.get(own, "a");
        return target.get();
    });
    for (const way &other : ways) {
        expect_timeout(origin, "assigned to another lock", [&](client &own) {
            lock target = other.get(own, "b");

            target = origin.get(own, "a");
            return target.get();
        });
        expect_timeout(origin, "replaced by another lock", [&](client &own) {
            lock target = origin.get(own, "a");
            const ddblock_lock *replaced = target.get();

            target = other.get(own, "b");
            return replaced;
        });
    }
}

void a_kept_lock_waits_for_a_release_that_has_begun()
{
    client own(ddblock::store::memory(), ddblock::client_options().fail_closed());
    lock held = own.acquire("a");
    const ddblock_lock *handle = held.get();

    timeouts_ms.clear();
    held.keep_on_failure();
    held.release_start();
    held = lock();
    EXPECT(timeouts_ms.at(handle) == waits);
}

} // namespace

extern "C" {
decltype(ddblock_release_within) __real_ddblock_release_within, __wrap_ddblock_release_within;

ddblock_status __wrap_ddblock_release_within(ddblock_lock *handle, int64_t timeout_ms,
                                             ddblock_error *error)
{
    timeouts_ms[handle] = timeout_ms;
    return __real_ddblock_release_within(handle, timeout_ms, error);
}
}

int main()
{
    for (const way &origin : ways) {
        a_lock_keeps_its_timeout(origin);
    }
    a_kept_lock_waits_for_a_release_that_has_begun();
    return 0;
}
