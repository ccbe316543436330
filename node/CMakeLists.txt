if(BUILDS_node)
  tally_library(node
    "core/*.cpp control/*.cpp config/*.cpp models/*.cpp storage/*.cpp"
    "venue/*.cpp broker/*.cpp"
    "strategies/*.cpp paper/*.cpp indicator_tables/*.cpp"
    "account/*.cpp access/*.cpp views/*.cpp"
    "cluster/*.cpp certificates/*.cpp"
    "history/*.cpp"
    "-O1 external/*.cpp users/*.cpp"
    "*/*.cpp")
  target_link_libraries(tally_node PUBLIC tally_files tally_live tally_venues tally_cluster ${SYSTEMD_LIBRARY} SQLite::SQLite3)
  if(TALLY_UNITY)
    target_precompile_headers(tally_node PRIVATE <cmake/precompiled.hpp>)
  endif()
endif()
