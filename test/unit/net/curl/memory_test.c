/* memory_test.c - the HTTP client over libcurl when libcurl gets no memory. */
#include "support/testing.h"

#include <curl/curl.h>
#include <stdatomic.h>

#include "unit/net/http_case.h"

/* How many more allocations of libcurl succeed; negative: all. */
static atomic_long allocations_left = -1;

static bool allocation_fails(void)
{
    if (atomic_load(&allocations_left) < 0) {
        return false;
    }
    if (atomic_load(&allocations_left) == 0) {
        return true;
    }
    (void)atomic_fetch_sub(&allocations_left, 1);
    return false;
}

static void *faulty_malloc(size_t size)
{
    return allocation_fails() ? NULL : malloc(size);
}

static void *faulty_calloc(size_t count, size_t size)
{
    return allocation_fails() ? NULL : calloc(count, size);
}

static void *faulty_realloc(void *memory, size_t size)
{
    return allocation_fails() ? NULL : realloc(memory, size);
}

static char *faulty_strdup(const char *text)
{
    return allocation_fails() ? NULL : strdup(text);
}

/* Each allocation of libcurl fails in turn. The reported outcome must be true for the server. */
TEST(no_memory)
{
    bool replied = false;
    int no_memory_count = 0;
    long n;

    for (n = 0; !replied; n++) {
        struct http_case c;
        const struct http_reply *reply;

        assert_true(n < 2000);
        http_case_open(&c, NULL, 0);
        atomic_store(&allocations_left, n);
        reply = http_case_ask(&c);
        atomic_store(&allocations_left, -1);
        replied = reply->result == HTTP_REPLIED;
        if (reply->result == HTTP_NOT_SENT) {
            assert_int_equal(http_server_requests(c.server), 0);
            no_memory_count += reply->failure == DDBLOCK_NO_MEMORY ? 1 : 0;
        }
        assert_true(http_server_requests(c.server) <= 1);
        if (!replied) {
            http_case_expect_200(&c);
        }
        http_case_close(&c);
    }
    assert_true(n > 20);
    assert_true(no_memory_count > 10);
}

static int set_up(void **state)
{
    assert_int_equal(curl_global_init_mem(CURL_GLOBAL_DEFAULT, faulty_malloc, free, faulty_realloc,
                                          faulty_strdup, faulty_calloc),
                     CURLE_OK);
    return http_case_without_proxies(state);
}

TEST_PROGRAM_WITH(set_up, NULL)
