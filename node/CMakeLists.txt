if(BUILDS_node)
  tally_library(node
    "core/*.cpp control/*.cpp models/*.cpp storage/*.cpp"
    "venue/*.cpp broker/*.cpp"
    "strategies/*.cpp paper/*.cpp indicator_tables/*.cpp"
    "admission/*.cpp account/*.cpp access/*.cpp views/*.cpp"
    "-O1 cluster/*.cpp certificates/*.cpp config/*.cpp"
    "-O1 bundle/*.cpp"
    "history/*.cpp"
    "-O1 external/*.cpp users/*.cpp statements/*.cpp answers/*.cpp"
    "*/*.cpp")
  target_link_libraries(tally_node PUBLIC tally_actors tally_files tally_live tally_venues tally_cluster ${SYSTEMD_LIBRARY} SQLite::SQLite3)
  precompiled_header(node tally_node)
endif()
