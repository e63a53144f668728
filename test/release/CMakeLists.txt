set(test_seconds 250)
set(test_places 4) # most of these tests start many processes
add_tests()
one_at_a_time(interop test/release/chaos/mixed.bats test/release/hosts/moving_test.js) # chaos needs a machine that is not full
