if(BUILDS_node)
  tally_library(node
    "core/*.cpp core/control/*.cpp storage/*.cpp"
    "-O1 venue/*.cpp broker/*.cpp"
    "-O1 strategies/*.cpp views/paper/*.cpp views/indicator_tables/*.cpp"
    "-O1 account/*.cpp account/admission/*.cpp account/marks/*.cpp"
    "-O1 views/*.cpp views/history/*.cpp"
    "-O1 views/statements/*.cpp views/topics/*.cpp"
    "-O1 operations/*.cpp account/access/*.cpp account/feeds/*.cpp strategies/programs/*.cpp"
    "COLD broker/external/conformance*.cpp"  # a unit of its own, so that tallyd does not link it
    "-Og broker/external/*.cpp"
    "COLD cluster/*.cpp cluster/certificates/*.cpp config/*.cpp"
    "COLD account/bundle/*.cpp"
    "COLD */*.cpp */*/*.cpp")
  target_link_libraries(tally_node PUBLIC tally_actors tally_files tally_live tally_venues tally_cluster ${SYSTEMD_LIBRARY} SQLite::SQLite3)
  precompiled_header(node tally_node)
endif()
