if(BUILDS_node)
  tally_library(node */*.cpp)
  target_link_libraries(tally_node PUBLIC tally_files tally_live tally_venues tally_cluster ${SYSTEMD_LIBRARY})
endif()
