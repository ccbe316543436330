if(NOT BUILDS_actors)
  return()
endif()

# A separate library, so that the date library's compile definitions do not affect other sources.
tally_library(calendar calendar/*.cpp)
target_link_libraries(tally_calendar PRIVATE date::date-tz)

tally_library(market */*.cpp)
target_link_libraries(tally_market PUBLIC tally_messages tally_calendar)
precompiled_header(messages tally_market)
