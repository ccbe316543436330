foreach(folder console gateway training)
  add_subdirectory(${folder})
endforeach()

# The stage on which scenarios play is pure, so tests of entities can link it too.
tally_library(stage "-Og job/scenarios/stage.cpp job/scenarios/play.cpp")
target_link_libraries(tally_stage PUBLIC tally_entities tally_persistence)
precompiled_header(messages tally_stage)

tally_library(app
  "-O1 commands/command.cpp"  # the only source that includes CLI11
  "-Og commands/[a-l]*.cpp"
  "-Og commands/*.cpp"
  "-O1 notify/*.cpp backtest/config*.cpp backtest/default_config.cpp"
  "backtest/*.cpp"
  "-Og drill/*.cpp job/job.cpp"  # job.cpp has a using-directive, so it must come last in its unit
  "-Og job/*.cpp job/scenarios/*.cpp"
  "-Og *.cpp */*.cpp"
  EXCEPT tally.cpp tallyd.cpp huge_pages.cpp training/*.cpp job/scenarios/stage.cpp job/scenarios/play.cpp)
target_link_libraries(tally_app PUBLIC tally_gateway tally_node tally_stage tally_fix tally_training)
precompiled_header(node tally_app)

# Link settings for our own programs and for the benchmarks that measure them. Users of the libraries do not get these.
add_library(tally_program INTERFACE)
target_link_options(tally_program INTERFACE -Wl,--wrap=_ZN7rocksdb6crc32c6ExtendEjPKcm)  # ours is faster: persistence/crc32c.cpp
# The linker keeps the first copy of each inline function, so the best optimized objects come before the libraries with -Og units.
foreach(library entities actors strategy files messages market persistence live node gateway)
  target_sources(tally_program INTERFACE $<TARGET_OBJECTS:tally_${library}>)
endforeach()
# With the C library's allocator, memory that one actor allocates and another frees costs half the time of a fan-out.
if(NOT TALLY_SANITIZE)  # sanitizers bring their own allocator
  target_link_libraries(tally_program INTERFACE -Wl,--no-as-needed ${JEMALLOC_LIBRARY} -Wl,--as-needed)
  target_sources(tally_program INTERFACE ${CMAKE_CURRENT_SOURCE_DIR}/huge_pages.cpp)
endif()

foreach(program tally tallyd)
  add_executable(${program})
  add_unit(${program} main ${program}.cpp -O1)
  target_link_libraries(${program} PRIVATE tally_program tally_app)
  set_target_properties(${program} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
endforeach()
precompiled_header(node tallyd)
link_commit(tally tallyd)
