tally_library(gateway console/page_files.cpp "-O1 http/*.cpp" "mirror/*.cpp reads/*.cpp stream/*.cpp" "-Og */*.cpp")
target_link_libraries(tally_gateway PUBLIC tally_node PRIVATE prometheus-cpp::core)
precompiled_header(node tally_gateway)

add_dependencies(tally_gateway console_page)
set_source_files_properties(console/page_files.cpp PROPERTIES SKIP_PRECOMPILE_HEADERS ON OBJECT_DEPENDS "${page_files}"
                            COMPILE_DEFINITIONS "TALLY_PAGE_DIR=\"${page_dir}\";TALLY_PAGE_STAMP=\"${page_dir}/stamp.hpp\"")
