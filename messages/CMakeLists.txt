# The sources of a unit share the templates that they instantiate for every message type.
tally_library(messages "-O1 catalog.cpp json*.cpp reference.cpp type_table.cpp" message.cpp "*.cpp")
target_link_libraries(tally_messages PUBLIC Boost::json)
precompiled_header(messages tally_messages)
