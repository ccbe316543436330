if(BUILDS_node)
  # The connection.cpp files share one unity translation unit, so that Boost.Beast's WebSocket over TLS is instantiated once.
  tally_library(venues "LATE */connection.cpp" "*.cpp binance/*.cpp" "LATE */*.cpp" EXCEPT fix/*.cpp)
  target_link_libraries(tally_venues PUBLIC tally_market Boost::url spdlog::spdlog OpenSSL::SSL Threads::Threads)
  precompiled_header(messages tally_venues)
endif()

# QuickFIX does not compile as C++17 or later. The sources that include it form a library with plain types in its interface.
if(BUILDS_fix)
  block()
    set(CMAKE_CXX_STANDARD 14)
    tally_library(fix_engine "COLD fix/engine/*.cpp")
  endblock()
  target_compile_options(tally_fix_engine PRIVATE -Wno-deprecated)  # QuickFIX has exception specifications
  target_link_libraries(tally_fix_engine PRIVATE ${QUICKFIX_LIBRARY} Threads::Threads)

  tally_library(fix "COLD fix/*.cpp")
  target_link_libraries(tally_fix PUBLIC tally_messages tally_fix_engine Threads::Threads)
  precompiled_header(messages tally_fix)
endif()
