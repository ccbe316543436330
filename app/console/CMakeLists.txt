# Bundles the web console, which app/gateway/ embeds in the executables.
file(GLOB_RECURSE page_sources CONFIGURE_DEPENDS src/*)
set(page_dir ${CMAKE_CURRENT_BINARY_DIR}/page)
set(page_files ${page_dir}/index.html ${page_dir}/page.js ${page_dir}/page.css ${page_dir}/stamp.hpp)
file(MAKE_DIRECTORY ${page_dir})
# ccache tracks headers but not files that the assembler includes. The stamp is a header that changes with the page.
add_custom_command(OUTPUT ${page_files} VERBATIM
                   COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/build.sh ${page_dir}
                   COMMAND sh -c "cksum index.html page.js page.css | sed 's#^#// #' > stamp.hpp" WORKING_DIRECTORY ${page_dir}
                   DEPENDS ${page_sources} build.sh)
add_custom_target(console_page DEPENDS ${page_files})
set(page_dir ${page_dir} PARENT_SCOPE)
set(page_files ${page_files} PARENT_SCOPE)

if(TALLY_TESTS)
  add_test(NAME "console: the page's logic" COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test.sh)
  add_test(NAME "console: the page in a browser" COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/browser/run.sh ${PROJECT_BINARY_DIR})
  set_tests_properties("console: the page's logic" "console: the page in a browser" PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 900)
  set_tests_properties("console: the page in a browser" PROPERTIES PROCESSORS 2 TIMEOUT 2400 LABELS script)
endif()
