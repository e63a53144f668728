#!/usr/bin/env bats
# fleet.bats - a few scheduled times of the profile fleet.

load ../../faults/chaos/helpers

@test "servers with the same crontab line: one success for each scheduled time" {
    breaks_no_promise fleet --minutes 0.5 --servers 8
}
