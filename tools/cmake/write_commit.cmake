# cmake -DROOT=SOURCES -DOUTPUT=FILE -P write_commit.cmake: writes the source that sets `build_commit`, unless it is up to date.
cmake_minimum_required(VERSION 4.4)

set(commit "$Format:%H$")  # `git archive` fills this in (.gitattributes)
# Without a repository of our own, git would report the commit of a project that contains these sources.
if(NOT commit MATCHES "^[0-9a-f]+$" AND EXISTS "${ROOT}/.git")
  execute_process(COMMAND git -C "${ROOT}" rev-parse HEAD OUTPUT_VARIABLE commit OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
endif()
if(commit MATCHES "^[0-9a-f]+$")
  string(SUBSTRING ${commit} 0 12 commit)
else()
  set(commit unknown)
endif()

file(CONFIGURE OUTPUT "${OUTPUT}" CONTENT [=[
#include "actors/host/live/build_version.hpp"

[[gnu::constructor]] static void set_build_commit() { tally::build_commit = "@commit@"; }
]=])
