/* hpp_case.hpp - what the tests of ddblock.hpp share. */
#ifndef TEST_BINDINGS_HPP_CASE_HPP
#define TEST_BINDINGS_HPP_CASE_HPP

#include <ddblock/ddblock.hpp>

#include <cstdio>
#include <cstdlib>

using namespace std::chrono_literals;

#define EXPECT(condition)                                                                          \
    do {                                                                                           \
        if (!(condition)) {                                                                        \
            std::fprintf(stderr, "%s:%d: not so: %s\n", __FILE__, __LINE__, #condition);           \
            std::exit(1);                                                                          \
        }                                                                                          \
    } while (0)

/* Long enough that no pause of a busy machine ends it. */
constexpr auto lease = 60s;

inline ddblock::client_options options()
{
    return ddblock::client_options().lease(lease).owned_by("test");
}

inline ddblock_item_kind kind(const ddblock::store &store, const char *name)
{
    return store.show(name).kind;
}

#endif
