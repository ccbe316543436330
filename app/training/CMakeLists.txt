# XGBoost is loaded at run time, so no program links it.
tally_library(training "-Og *.cpp")
target_link_libraries(tally_training PUBLIC tally_files tally_consensus ${CMAKE_DL_LIBS})
precompiled_header(messages tally_training)
