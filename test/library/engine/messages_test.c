/* messages_test.c - messages for races that the public functions cannot produce reliably. */
#include "core/state.h"
#include "engine/report/messages.h"
#include "support/testing.h"

TEST(a_poll_that_finds_the_lock_free_after_the_timeout_is_not_called_a_break)
{
    struct machine machine = {.seen = {.kind = RECORD_FAIL_OPEN, .token = 7, .lease_ms = 1}};
    struct reason reason = machine_why_busy(&machine, 0);
    ddblock_error error = {0};

    assert_true(record_is_released(&machine.seen));
    explain_not_acquired(&error, &reason, NULL, "");
    assert_string_equal(error.message, "the time ran out just as the lock became free");
}
