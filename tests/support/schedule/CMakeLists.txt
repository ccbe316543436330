# The order in which ctest starts tests. A new build folder has no times from an earlier run, and a long test that starts last
# leaves the other cores idle. This folder must be added after all tests, because ctest reads the folders in order.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS longest.txt)
file(STRINGS longest.txt titles REGEX "^[^#]")
list(TRANSFORM titles REPLACE "^.*\\| " "")
set(cost 10000)  # above the seconds that ctest records for the other tests
set(script "set(ENV{TALLY_IGNORE_SERVICE} 1)\n")  # no test may reach the account of a service on this machine
foreach(title IN LISTS titles)
  string(APPEND script "set_tests_properties([==[${title}]==] PROPERTIES COST ${cost})\n")
  math(EXPR cost "${cost} - 1")
endforeach()
file(WRITE ${CMAKE_CURRENT_BINARY_DIR}/costs.cmake "${script}")
set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES ${CMAKE_CURRENT_BINARY_DIR}/costs.cmake)
