/* plugin_test.c - the library inside a plugin that the program loads with dlopen. */
#include <dlfcn.h>

#include "support/dynamodb.h"

/* Meanwhile this thread holds the dynamic linker's mutex, so the store's thread must not need it.
 */
TEST_ON_MAIN_EMULATOR(a_constructor_takes_a_lock)
{
    struct table table;
    void *plugin;

    table_open(&table, *state);
    setenv("PLUGIN_TABLE", table.name, 1);
    setenv("PLUGIN_ENDPOINT", table.proxy.endpoint, 1);
    plugin = dlopen(DDBLOCK_PLUGIN, RTLD_NOW);
    assert_non_null(plugin);
    assert_int_equal(*(ddblock_status *)dlsym(plugin, "plugin_status"), DDBLOCK_OK);
    assert_int_equal(table_show(&table, "plugin").kind, DDBLOCK_ITEM_RELEASED);
    table_close(&table);
}
