# Deliberately broken nodes, which the drills must detect.

# Preloaded libraries that hide the state of its disk from a node.
foreach(name ignored_syncs endless_disk)
  add_library(${name} MODULE ${name}.cpp)
  set_target_properties(${name} PROPERTIES PREFIX "")
  target_compile_options(${name} PRIVATE -fno-sanitize=all)
  target_link_libraries(${name} PRIVATE ${CMAKE_DL_LIBS})
endforeach()

# tallyd with a defective consensus core.
add_executable(tallyd_commits_alone commits_alone.cpp)
add_unit(tallyd_commits_alone core "${consensus_core}" "")
target_compile_definitions(tallyd_commits_alone PRIVATE TALLY_MUTATIONS)
target_link_libraries(tallyd_commits_alone PRIVATE tally_tallyd_main)

add_dependencies(test_drill ignored_syncs endless_disk tallyd_commits_alone)
