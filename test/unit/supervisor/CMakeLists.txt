add_tests(WITH *.c)
link_with_tool(${programs})
