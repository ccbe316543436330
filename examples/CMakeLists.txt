# Each example is a complete program, and runs as a test.
function(tally_example name)
  add_executable(example_${name} ${name}.cpp)
  compile_unoptimized(example_${name})
  target_link_libraries(example_${name} PRIVATE ${ARGN})
  add_test(NAME "examples: ${name}" COMMAND example_${name})
endfunction()

tally_example(one_account tally_actors tally_persistence)
tally_example(own_broker tally_node)
