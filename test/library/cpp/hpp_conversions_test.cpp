/* hpp_conversions_test.cpp - ddblock.hpp: durations, statuses and the result of try_acquire(). */
#include "hpp_case.hpp"

#include <atomic>

namespace
{

using std::chrono::hours;
using std::chrono::milliseconds;
using std::chrono::seconds;

template <typename Time> std::int64_t ms_of(const Time &time)
{
    return ddblock::acquire_options().hard_timeout(time).hard_timeout_ms;
}

void durations_saturate()
{
    constexpr seconds longest(DDBLOCK_FOREVER / 1000);

    EXPECT(ms_of(90s) == 90000 && ms_of(-1h) == -3600000 && ms_of(0min) == 0);
    EXPECT(ms_of(longest) == longest.count() * 1000 && ms_of(-longest) == -longest.count() * 1000);
    EXPECT(ms_of(longest + 1s) == DDBLOCK_FOREVER && ms_of(-longest - 1s) == -DDBLOCK_FOREVER);
    EXPECT(ms_of(hours::max()) == DDBLOCK_FOREVER && ms_of(hours::min()) == -DDBLOCK_FOREVER);
    EXPECT(ms_of(std::chrono::duration<std::uint64_t, std::milli>::max()) == DDBLOCK_FOREVER);
    EXPECT(ms_of(milliseconds(DDBLOCK_AUTO)) == DDBLOCK_AUTO);
}

void a_duration_is_whatever_converts_to_milliseconds()
{
    EXPECT(ms_of(std::atomic<milliseconds>(5ms)) == 5);
    EXPECT(ddblock::acquire_options().within({}).wait_ms == 0);
    static_assert(!std::is_convertible_v<int, ddblock::detail::duration>);
    static_assert(!std::is_convertible_v<std::chrono::microseconds, ddblock::detail::duration>);
}

void the_longest_duration_is_no_limit()
{
    ddblock::client client(ddblock::store::memory(), options());
    auto lock = client.acquire("a", ddblock::acquire_options().hard_timeout(seconds::max()));
    auto other = client.acquire_within("b", seconds::max());
    std::error_code code;

    lock.ensure(seconds::max(), code);
    EXPECT(code == DDBLOCK_INVALID);
}

/* Another shared library's copy of the category has the same name, at another address. */
struct named_category : std::error_category {
    explicit named_category(const char *text) : text_(text)
    {
    }

    const char *name() const noexcept override
    {
        return text_;
    }

    std::string message(int) const override
    {
        return "";
    }

    const char *text_;
};

void statuses_compare_equal_across_libraries()
{
    const named_category copy("ddblock");
    const named_category foreign("other");
    const std::error_code lost(DDBLOCK_LOST, copy);

    EXPECT(lost == DDBLOCK_LOST && DDBLOCK_LOST == lost);
    EXPECT(!(lost != DDBLOCK_LOST) && !(DDBLOCK_LOST != lost));
    EXPECT(lost != DDBLOCK_DONE && DDBLOCK_DONE != lost);
    EXPECT(std::error_code(DDBLOCK_LOST, foreign) != DDBLOCK_LOST);
}

void a_named_result_is_an_optional_lock()
{
    auto store = ddblock::store::memory();
    ddblock::client client(store, options());
    auto tried = client.try_acquire("a");
    const auto &same = tried;
    std::optional<ddblock::lock> plain = client.try_acquire("b");

    EXPECT(tried && tried != std::nullopt && tried->held() && (*tried).held());
    EXPECT(same && same->held() && same.value().held() && plain->held());
    plain = client.try_acquire("c");
    tried = std::move(plain);
    EXPECT(kind(store, "a") == DDBLOCK_ITEM_RELEASED && kind(store, "b") == DDBLOCK_ITEM_RELEASED);
    tried = std::nullopt;
    EXPECT(!tried && std::nullopt == tried && kind(store, "c") == DDBLOCK_ITEM_RELEASED);
    tried = client.try_acquire("d");
    tried = {};
    EXPECT(!tried && kind(store, "d") == DDBLOCK_ITEM_RELEASED);
}

void a_reference_that_compiles_keeps_its_lock()
{
    auto store = ddblock::store::memory();
    ddblock::client client(store, options());
    const auto &first = client.acquire("a").never_wait();
    const auto &second = *client.try_acquire("b");
    auto &&third = client.try_acquire("c").value();

    EXPECT(first && second && third);
    for (const char *name : {"a", "b", "c"}) {
        EXPECT(kind(store, name) == DDBLOCK_ITEM_FAIL_OPEN);
    }
}

} // namespace

int main()
{
    durations_saturate();
    a_duration_is_whatever_converts_to_milliseconds();
    the_longest_duration_is_no_limit();
    statuses_compare_equal_across_libraries();
    a_named_result_is_an_optional_lock();
    a_reference_that_compiles_keeps_its_lock();
    return 0;
}
