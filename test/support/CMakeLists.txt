# This directory has no tests. The helpers are built by ../CMakeLists.txt, and tested in ../release/harness.
