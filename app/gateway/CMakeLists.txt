tally_library(gateway
  "COLD console/page_files.cpp"
  "COLD http/*.cpp"
  "COLD metrics/*.cpp reads/reader_text.cpp wire/recorded_text.cpp"  # tallyd links only this group and http/
  "COLD */*.cpp")
target_link_libraries(tally_gateway PUBLIC tally_node PRIVATE Boost::url prometheus-cpp::core)
precompiled_header(node tally_gateway)

twins_of(twins tally_gateway)
foreach(target tally_gateway ${twins})
  add_dependencies(${target} console_page)
endforeach()
set_source_files_properties(console/page_files.cpp PROPERTIES SKIP_PRECOMPILE_HEADERS ON OBJECT_DEPENDS "${page_files}"
                            COMPILE_DEFINITIONS "TALLY_PAGE_DIR=\"${page_dir}\";TALLY_PAGE_STAMP=\"${page_dir}/stamp.hpp\"")
