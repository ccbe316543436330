# The stage on which scenarios play is pure, so tests of entities can link it too.
tally_library(stage job/scenarios/stage.cpp job/scenarios/play.cpp)
target_link_libraries(tally_stage PUBLIC tally_actors tally_persistence)

tally_library(app *.cpp */*.cpp job/scenarios/*.cpp
              EXCEPT tally.cpp tallyd.cpp huge_pages.cpp job/scenarios/stage.cpp job/scenarios/play.cpp)
target_compile_definitions(tally_app PRIVATE TALLY_VERSION="${PROJECT_VERSION}")
target_compile_options(tally_app PRIVATE -fno-semantic-interposition)
target_link_libraries(tally_app PUBLIC tally_gateway tally_node tally_stage tally_fix tally_training)

# With the C library's allocator, memory that one actor allocates and another frees costs half the time of a fan-out.
# Sanitizers bring their own allocator.
add_library(tally_allocator INTERFACE)
if(NOT TALLY_SANITIZE)
  target_link_libraries(tally_allocator INTERFACE -Wl,--no-as-needed ${JEMALLOC_LIBRARY} -Wl,--as-needed)
  target_sources(tally_allocator INTERFACE ${CMAKE_CURRENT_SOURCE_DIR}/huge_pages.cpp)
endif()

foreach(program tally tallyd)
  add_executable(${program} ${program}.cpp)
  target_link_libraries(${program} PRIVATE tally_allocator tally_app)
  set_target_properties(${program} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
endforeach()
