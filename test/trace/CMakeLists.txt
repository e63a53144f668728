# This folder is one program: its last test looks at what all the others did.
add_c_tests(LABEL offline WITH *.c)
