# An example exactly as release 6d38cc9 shipped it, with the include paths of that release.
add_executable(example_released one_account.cpp headers.cpp)
set_target_properties(example_released PROPERTIES UNITY_BUILD OFF)
target_include_directories(example_released PRIVATE ${forwarding_headers_dir})
target_link_libraries(example_released PRIVATE tally_node)
add_test(NAME "examples: one_account as it was released" COMMAND example_released)
