# This directory is one program: its last test looks at what all the others did.
add_tests(WITH *.c)
