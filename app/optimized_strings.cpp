// Optimized copies of the functions of std::string, which the programs link before their cold units.
// RocksDB and the shared libraries call these functions by name. Without this, they would get the copies of a cold unit instead
// of those in the standard library.
#include <string>

template class std::basic_string<char>;
