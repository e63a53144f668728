add_c_tests(LABEL offline WITH *.c)
link_with_tool(${c_tests})
