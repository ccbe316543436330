if(BUILDS_node)
  # The connections share one unit, so that Boost.Beast's WebSocket over TLS is instantiated once.
  tally_library(venues "-Og */connection.cpp" "*.cpp */*.cpp" EXCEPT fix/*.cpp)
  target_link_libraries(tally_venues PUBLIC tally_market spdlog::spdlog OpenSSL::SSL Threads::Threads)
  precompiled_header(messages tally_venues)
endif()

# QuickFIX does not compile as C++17 or later. The sources that include it form a library with plain types in its interface.
if(BUILDS_fix)
  tally_library(fix_engine fix/engine/*.cpp)
  set_target_properties(tally_fix_engine PROPERTIES CXX_STANDARD 14)
  target_compile_options(tally_fix_engine PRIVATE -Wno-deprecated)  # QuickFIX has exception specifications
  target_link_libraries(tally_fix_engine PRIVATE ${QUICKFIX_LIBRARY} Threads::Threads)

  tally_library(fix fix/*.cpp)
  target_link_libraries(tally_fix PUBLIC tally_messages tally_fix_engine Threads::Threads)
  precompiled_header(messages tally_fix)
endif()
