/* trace_test.c - runs all stories, and then asks whether they showed every move there is. */
#include "support/testing.h"
#include "unit/trace/world.h"

#include "core/machine_internal.h"

TEST(every_row_of_the_table_was_taken)
{
    const struct transition *row;
    unsigned missing = 0;

    for (size_t i = 0; (row = transition_row(i)) != NULL; i++) {
        if (world_rows_taken[i] == 0) {
            print_error("no story goes from %s to %s: %s\n", machine_state_name(row->from),
                        machine_state_name(row->to), row->because);
            missing++;
        }
    }
    assert_int_equal(missing, 0);
}
