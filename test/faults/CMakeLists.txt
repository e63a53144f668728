set(test_seconds 120)
set(test_places 4) # most of these tests start many processes, and would starve the emulator
add_tests()
