# Registers each test case of a Catch2 program with ctest, whatever its title: cmake -DPROGRAM= -DPREFIX= -DLABEL= -DFILE= -DSLOTS= -P.
# Catch2's own script splits titles at semicolons, and the resulting names match no test.
cmake_minimum_required(VERSION 4.4)

# list_titles(VARIABLE [TAG]) also sets `unmatched`, the option with which a program fails if no test matches.
function(list_titles variable)
  execute_process(COMMAND ${PROGRAM} ${ARGN} --list-test-names-only OUTPUT_VARIABLE titles ERROR_VARIABLE complaint)
  set(unmatched "--warn NoTests" PARENT_SCOPE)
  if(NOT complaint STREQUAL "")  # Catch2 v3
    execute_process(COMMAND ${PROGRAM} ${ARGN} --list-tests --verbosity quiet OUTPUT_VARIABLE titles COMMAND_ERROR_IS_FATAL ANY)
    set(unmatched "" PARENT_SCOPE)
  endif()
  string(REPLACE "\\" "<backslash>" titles "${titles}")
  string(REPLACE ";" "<semicolon>" titles "${titles}")
  string(REPLACE "[" "<open>" titles "${titles}")  # CMake does not split a list inside brackets
  string(REPLACE "]" "<close>" titles "${titles}")
  string(REPLACE "\n" ";" titles "${titles}")
  set(${variable} "${titles}" PARENT_SCOPE)
endfunction()

list_titles(titles)
list_titles(histories "[histories]")
list_titles(regressions --filenames-as-tags "[#regression_seeds_test]")
set(script "")
set(launcher "")
if(LABEL STREQUAL "pure")
  set(launcher nice)
endif()
foreach(title IN LISTS titles)
  if(title STREQUAL "")
    continue()
  endif()
  set(labels ${LABEL})
  if(title IN_LIST histories)
    string(APPEND labels "<semicolon>histories")
  elseif(title IN_LIST regressions)
    string(APPEND labels "<semicolon>regression")
  endif()
  string(REPLACE "," "<backslash>," pattern "${title}")
  string(REPLACE "\"" "<backslash>\"" pattern "${pattern}")
  string(REPLACE "<open>" "<backslash><open>" pattern "${pattern}")
  string(REPLACE "<close>" "<backslash><close>" pattern "${pattern}")
  string(APPEND script "add_test([==[${PREFIX}: ${title}]==] ${launcher} [==[${PROGRAM}]==] [==[${pattern}]==] ${unmatched})\n"
                       "set_tests_properties([==[${PREFIX}: ${title}]==] PROPERTIES LABELS [[${labels}]] SKIP_RETURN_CODE 77"
                       " PROCESSORS ${SLOTS})\n")
endforeach()
string(REPLACE "<open>" "[" script "${script}")
string(REPLACE "<close>" "]" script "${script}")
string(REPLACE "<semicolon>" ";" script "${script}")
string(REPLACE "<backslash>" "\\" script "${script}")
file(WRITE ${FILE}.new "${script}")
file(RENAME ${FILE}.new ${FILE})  # ctest may be reading it
