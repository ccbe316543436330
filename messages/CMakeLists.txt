tally_library(messages *.cpp SEPARATE *.cpp)  # code that is instantiated for every message is large enough
target_link_libraries(tally_messages PUBLIC Boost::json)
set_source_files_properties(catalog.cpp json_schema.cpp reference.cpp PROPERTIES COMPILE_OPTIONS -O1)  # not on a hot path
