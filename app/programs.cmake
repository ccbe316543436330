# Links tally and tallyd, and their unoptimized versions.

# Link settings for our own programs and for the benchmarks that measure them. Users of the libraries do not get these.
add_library(tally_runtime INTERFACE)
target_link_options(tally_runtime INTERFACE -Wl,--wrap=_ZN7rocksdb6crc32c6ExtendEjPKcm)  # ours is faster: persistence/crc32c.cpp
target_link_options(tally_runtime INTERFACE -Wl,--gc-sections)  # drops the helpers of the discarded unoptimized copies
target_sources(tally_runtime INTERFACE ${CMAKE_CURRENT_SOURCE_DIR}/optimized_strings.cpp)
# Use jemalloc. With the C library's allocator, freeing memory that another actor allocated takes half the time of a fan-out.
if(NOT TALLY_SANITIZE)  # sanitizers bring their own allocator
  target_link_libraries(tally_runtime INTERFACE -Wl,--no-as-needed ${JEMALLOC_LIBRARY} -Wl,--as-needed)
  target_sources(tally_runtime INTERFACE ${CMAKE_CURRENT_SOURCE_DIR}/huge_pages.cpp)
endif()

# The linker keeps the first copy of each inline function, so the most optimized objects come first. Cold (less optimized) units
# are pulled from the libraries afterwards, and only if they are used.
set(service_objects entities actors strategy files messages market persistence consensus live session cluster venues node)
set(all_objects ${service_objects} app)
list(TRANSFORM service_objects REPLACE ".+" "$<TARGET_OBJECTS:tally_\\0>")
list(TRANSFORM all_objects REPLACE ".+" "$<TARGET_OBJECTS:tally_\\0>")
add_library(tally_program INTERFACE)
target_sources(tally_program INTERFACE ${all_objects})
target_link_libraries(tally_program INTERFACE tally_runtime)

add_executable(tally)
target_link_libraries(tally PRIVATE tally_program tally_tally_main)
add_executable(tallyd ${service_objects})
target_link_libraries(tallyd PRIVATE tally_runtime tally_tallyd_main)
set_target_properties(tally tallyd PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
link_commit(tally tallyd)

# mold links the unoptimized programs and the tests about five times as fast as the default linker.
include(CheckLinkerFlag)
# The mold of Debian 13 cannot read the linker script with which g++ adds libatomic, and we do not need that library.
set(mold_options -fuse-ld=mold)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  list(APPEND mold_options -fno-link-libatomic)
endif()
set(mold_options ${mold_options} PARENT_SCOPE)  # for the tests
check_linker_flag(CXX "${mold_options}" TALLY_HAS_MOLD)
if(NOT clang)
  return()
endif()

# The unoptimized programs that ./run builds first. They are not installed.
set(quick_dir ${CMAKE_BINARY_DIR}/unoptimized)

# quick_program(NAME) defines the target quick_NAME. It links the unoptimized builds ("twins") of tally_NAME_main and of all its
# dependencies, so it never waits for an optimized object.
function(quick_program name)
  add_executable(quick_${name} EXCLUDE_FROM_ALL)
  set_target_properties(quick_${name} PROPERTIES OUTPUT_NAME ${name} RUNTIME_OUTPUT_DIRECTORY ${quick_dir})
  target_link_libraries(quick_${name} PRIVATE tally_runtime tally_commit)
  target_link_options(quick_${name} PRIVATE "$<$<BOOL:${TALLY_HAS_MOLD}>:${mold_options}>")
  set(pending tally_${name}_main)
  set(visited "")
  while(pending)
    list(POP_FRONT pending library)
    if(NOT library MATCHES "^tally_")
      target_link_libraries(quick_${name} PRIVATE ${library})
    elseif(NOT library IN_LIST visited)
      list(APPEND visited ${library})
      get_property(below TARGET ${library} PROPERTY LINK_LIBRARIES)
      list(APPEND pending ${below})
      twins_of(twins ${library})
      if(name STREQUAL "demo")
        list(REMOVE_ITEM twins ${library}_late)
      endif()
      list(TRANSFORM twins REPLACE ".+" "$<TARGET_OBJECTS:\\0>")
      target_sources(quick_${name} PRIVATE ${twins})
    endif()
  endwhile()
endfunction()
foreach(program demo tally tallyd)
  quick_program(${program})
endforeach()
add_custom_command(TARGET quick_tally POST_BUILD WORKING_DIRECTORY ${quick_dir}  # as install.cmake does in the build folder
                   COMMAND ${CMAKE_COMMAND} -E create_symlink ${PROJECT_SOURCE_DIR}/python python
                   COMMAND ${CMAKE_COMMAND} -E create_symlink ${PROJECT_SOURCE_DIR}/adapters adapter-sources)
