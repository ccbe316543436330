# Tests of the promises made to users of earlier releases.

# An example exactly as release 6d38cc9 shipped it, with the include paths of that release.
add_executable(example_released one_account.cpp)
target_include_directories(example_released PRIVATE ${forwarding_headers_dir})
compile_unoptimized(example_released)
target_link_libraries(example_released PRIVATE tally_actors tally_persistence)
add_test(NAME "released: the example one_account of the first release runs" COMMAND example_released)

add_test(NAME "released: outside projects build with every released header, installed and through FetchContent"
         COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/check_library ${PROJECT_BINARY_DIR})

set(title "released: commands, routes and stored data of each release still work")
add_test(NAME ${title} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/check_releases $<TARGET_FILE:tally>)
set_tests_properties(${title} PROPERTIES SKIP_RETURN_CODE 77 LABELS script)
