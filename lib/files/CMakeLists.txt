if(BUILDS_files)
  tally_library(files "-O3 *.cpp tables/*.cpp lots/fraction_text.cpp"
                "COLD statements/*.cpp plans/*.cpp lots/*.cpp facts/*.cpp chains/*.cpp" "*/*.cpp")
  target_link_libraries(tally_files PUBLIC tally_atomic_file tally_market tally_strategy yaml-cpp ZLIB::ZLIB ${ZSTD_LIBRARY})
  target_link_libraries(tally_files PRIVATE pugixml::pugixml ICU::i18n ICU::uc)
  precompiled_header(messages tally_files)
endif()
