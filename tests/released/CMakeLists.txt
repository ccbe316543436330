# Stored data of every release must still open, and the documented interface of the newest must still exist.
set(title "released: commands, routes and stored data of each release still work")
add_test(NAME ${title} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/check_releases $<TARGET_FILE:tally>)
set_tests_properties(${title} PROPERTIES SKIP_RETURN_CODE 77 LABELS script)
