if(BUILDS_files)
  tally_library(files "*.cpp tables/*.cpp" "*/*.cpp")
  target_link_libraries(tally_files PUBLIC tally_market tally_strategy yaml-cpp ZLIB::ZLIB ${ZSTD_LIBRARY})
endif()
