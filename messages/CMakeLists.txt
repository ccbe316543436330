# Code that is instantiated for every message type is large, so it is spread over several units.
tally_library(messages "-O1 catalog.cpp json_schema.cpp reference.cpp" "json*.cpp" "message.cpp formats.cpp" "*.cpp")
target_link_libraries(tally_messages PUBLIC Boost::json)
precompiled_header(messages tally_messages)
