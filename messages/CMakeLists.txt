# Each quoted group is one unity translation unit, so its sources share the template instantiations for all message types.
tally_library(messages "-Og catalog.cpp json*.cpp reference.cpp type_table.cpp" message.cpp "*.cpp")
target_link_libraries(tally_messages PUBLIC Boost::json)
target_include_directories(tally_messages SYSTEM PRIVATE ${ICU_INCLUDE_DIRS})
precompiled_header(messages tally_messages)
