# Registers each test case of a Catch2 program with ctest, whatever its title: cmake -DPROGRAM= -DPREFIX= -DLABEL= -DFILE= -DSLOTS= -P.
# Catch2's own script splits titles at semicolons, and the resulting names match no test.
execute_process(COMMAND ${PROGRAM} --list-test-names-only OUTPUT_VARIABLE titles ERROR_VARIABLE complaint RESULT_VARIABLE count)
set(unmatched "--warn NoTests")
if(NOT complaint STREQUAL "")  # Catch2 v3
  execute_process(COMMAND ${PROGRAM} --list-tests --verbosity quiet OUTPUT_VARIABLE titles COMMAND_ERROR_IS_FATAL ANY)
  set(unmatched "")
endif()
string(REPLACE "\\" "<backslash>" titles "${titles}")
string(REPLACE ";" "<semicolon>" titles "${titles}")
string(REPLACE "[" "<open>" titles "${titles}")  # CMake does not split a list inside brackets
string(REPLACE "]" "<close>" titles "${titles}")
string(REPLACE "\n" ";" titles "${titles}")
set(script "")
set(launcher "")
if(LABEL STREQUAL "pure")
  set(launcher nice)
endif()
foreach(title IN LISTS titles)
  if(title STREQUAL "")
    continue()
  endif()
  string(REPLACE "," "<backslash>," pattern "${title}")
  string(REPLACE "\"" "<backslash>\"" pattern "${pattern}")
  string(REPLACE "<open>" "<backslash><open>" pattern "${pattern}")
  string(REPLACE "<close>" "<backslash><close>" pattern "${pattern}")
  string(APPEND script "add_test([==[${PREFIX}: ${title}]==] ${launcher} [==[${PROGRAM}]==] [==[${pattern}]==] ${unmatched})\n"
                       "set_tests_properties([==[${PREFIX}: ${title}]==] PROPERTIES LABELS ${LABEL} SKIP_RETURN_CODE 77"
                       " PROCESSORS ${SLOTS})\n")
endforeach()
string(REPLACE "<open>" "[" script "${script}")
string(REPLACE "<close>" "]" script "${script}")
string(REPLACE "<semicolon>" ";" script "${script}")
string(REPLACE "<backslash>" "\\" script "${script}")
file(WRITE ${FILE}.new "${script}")
file(RENAME ${FILE}.new ${FILE})  # ctest may be reading it
