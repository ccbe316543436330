if(NOT BUILDS_actors)
  return()
endif()

tally_library(strategy
  "-O3 engine/columns.cpp engine/market_columns.cpp engine/mean.cpp"  # loops over columns, which -O3 vectorizes
  "*/*.cpp")
target_link_libraries(tally_strategy PUBLIC tally_market)
precompiled_header(messages tally_strategy)
