/* proxy_test.c - the proxy variables. curl/names_test.c tries them on libcurl. */
#include "support/testing.h"

#include "net/proxy.h"
#include "unit/net/http_case.h"

TEST(each_variable_overrides_the_one_before_unless_it_is_empty)
{
    static const char *const names[] = {"ALL_PROXY", "all_proxy", "HTTPS_PROXY", "https_proxy"};

    for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
        const char *before = proxy_find(true);

        setenv(names[i], "", 1);
        assert_ptr_equal(proxy_find(true), before);
        setenv(names[i], names[i], 1);
        assert_string_equal(proxy_find(true), names[i]);
    }
    setenv("HTTP_PROXY", "ignored", 1);
    assert_string_equal(proxy_find(false), "all_proxy");
    setenv("http_proxy", "plain", 1);
    assert_string_equal(proxy_find(false), "plain");
    setenv("NO_PROXY", "upper", 1);
    setenv("no_proxy", "", 1);
    assert_string_equal(proxy_exemptions(), "upper");
    setenv("no_proxy", "lower", 1);
    assert_string_equal(proxy_exemptions(), "lower");
}

TEST(an_exemption_covers_a_name_and_those_below_it)
{
    static const char *const yes[] = {"*", "a.bc.test", "BC.test", ".bc.test.", "x ,, \ttest ,y"};
    static const char *const no[] = {"",     ",",      ".",   "..",    "c.test", "x.a.bc.test",
                                     "a.bc", "*.test", "x,*", "x test"};

    for (size_t i = 0; i < ARRAY_SIZE(yes); i++) {
        assert_true(proxy_exempts(yes[i], "a.bc.test"));
    }
    for (size_t i = 0; i < ARRAY_SIZE(no); i++) {
        assert_false(proxy_exempts(no[i], "a.bc.test"));
    }
}

TEST_PROGRAM_WITH(http_case_without_proxies, NULL)
