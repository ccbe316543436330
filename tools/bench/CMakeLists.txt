# The benchmarks, one program per source file. The target `bench` builds them all. An unoptimized build has none.
find_package(benchmark QUIET)
if(NOT benchmark_FOUND OR NOT CMAKE_BUILD_TYPE MATCHES "^Rel" OR TALLY_SANITIZE)
  return()
endif()

add_custom_target(bench)
glob_sources(sources *.cpp)
foreach(source ${sources})
  cmake_path(GET source STEM name)
  add_executable(bench_${name} EXCLUDE_FROM_ALL ${source})
  target_link_libraries(bench_${name} PRIVATE tally_program benchmark::benchmark tally_app)
  add_dependencies(bench bench_${name})
endforeach()
