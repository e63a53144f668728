#!/usr/bin/env bats
# mixed.bats - two minutes of the profile mixed.

load ../../faults/chaos/helpers

@test "our processes and the npm package's share locks, and none stays idle" {
    breaks_no_promise mixed --minutes 2
}
