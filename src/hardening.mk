# hardening.mk - the hardening flags of both builds. bindings/node/Makefile includes this file, and CMakeLists.txt
# parses it, so write only lines of the form NAME := FLAGS.
# https://gcc.gnu.org/onlinedocs/gcc/Instrumentation-Options.html
HARDENING_COMPILE := -fstack-protector-strong -fstack-clash-protection
HARDENING_X86 := -fcf-protection
HARDENING_LINK := -Wl,-z,relro,-z,now,-z,noexecstack

# This needs optimisation (feature_test_macros(7)). Whoever gives CMake a -O also decides on it, as the presets do.
HARDENING_FORTIFY := -D_FORTIFY_SOURCE=2
