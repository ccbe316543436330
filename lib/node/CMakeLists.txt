if(BUILDS_node)
  tally_library(node
    "core/*.cpp core/control/*.cpp config/models/*.cpp storage/*.cpp"
    "venue/*.cpp broker/*.cpp"
    "strategies/*.cpp views/paper/*.cpp views/indicator_tables/*.cpp"
    "account/admission/*.cpp account/*.cpp account/access/*.cpp views/*.cpp"
    "-O1 cluster/*.cpp cluster/certificates/*.cpp config/*.cpp"
    "-O1 account/bundle/*.cpp"
    "views/history/*.cpp"
    "-O1 broker/external/*.cpp storage/users/*.cpp views/statements/*.cpp operations/answers/*.cpp"
    "*/*.cpp */*/*.cpp")
  target_link_libraries(tally_node PUBLIC tally_actors tally_files tally_live tally_venues tally_cluster ${SYSTEMD_LIBRARY} SQLite::SQLite3)
  precompiled_header(node tally_node)
endif()
