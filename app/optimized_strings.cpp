// An optimized instantiation of std::string, which is linked before the cold (less optimized) translation units. RocksDB and the
// shared libraries resolve these functions by symbol name. Without this file, they would bind to a cold unit's slow copies
// instead of those in the standard library.
#include <string>

template class std::basic_string<char>;
