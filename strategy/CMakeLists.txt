if(NOT BUILDS_actors)
  return()
endif()

tally_library(strategy */*.cpp)
target_compile_options(tally_strategy PRIVATE -fno-semantic-interposition)
target_link_libraries(tally_strategy PUBLIC tally_market)
# -O3 vectorizes the loops over columns.
set_source_files_properties(engine/columns.cpp engine/market_columns.cpp engine/mean.cpp
                            PROPERTIES COMPILE_OPTIONS "$<$<CONFIG:Release>:-O3>")
