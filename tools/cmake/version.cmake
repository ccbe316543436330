# The version and the commit of the sources. Neither is a compiler definition, which would recompile every unit when it changes.
cmake_path(SET version_header NORMALIZE ${CMAKE_CURRENT_LIST_DIR}/../../actors/host/live/build_version.hpp)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${version_header})
file(STRINGS ${version_header} version_line REGEX "build_version =")
string(REGEX MATCH "[0-9]+\\.[0-9]+\\.[0-9]+" tally_version "${version_line}")

# link_commit(PROGRAM...): sets `build_commit` in these programs. Each build looks up the commit. If it has changed, one small source
# is compiled, and these programs are linked again.
function(link_commit)
  set(source ${PROJECT_BINARY_DIR}/generated/build_commit.cpp)
  add_custom_target(tally_find_commit BYPRODUCTS ${source} COMMENT "Looking up the commit" VERBATIM
                    COMMAND ${CMAKE_COMMAND} -DROOT=${PROJECT_SOURCE_DIR} -DOUTPUT=${source}
                            -P ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/write_commit.cmake)
  add_library(tally_commit OBJECT ${source})
  add_dependencies(tally_commit tally_find_commit)
  foreach(program ${ARGN})
    target_link_libraries(${program} PRIVATE tally_commit)
  endforeach()
endfunction()
