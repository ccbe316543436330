// The libFuzzer entry points. The environment variable TALLY_READER selects the parser to fuzz. Its sample inputs are written to
// the corpus directory as seeds.
#include "tests/system/fuzz/fuzzer.hpp"

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iostream>

#include "tests/system/fuzz/readers.hpp"

namespace {

const tally::fuzz::Reader& selected_reader() {
  static const tally::fuzz::Reader* const reader = [] {
    const char* const name = std::getenv("TALLY_READER");
    for (const tally::fuzz::Reader& one : tally::fuzz::readers())
      if (name && one.name == name) return &one;
    std::cerr << "TALLY_READER must name one of:";
    for (const tally::fuzz::Reader& one : tally::fuzz::readers()) std::cerr << ' ' << one.name;
    std::cerr << '\n';
    std::exit(2);
  }();
  return *reader;
}

}  // namespace

extern "C" int LLVMFuzzerInitialize(int* count, char*** arguments) {
  const tally::fuzz::Reader& reader = selected_reader();
  for (int i = 1; i < *count; ++i) {
    const std::filesystem::path directory = (*arguments)[i];
    if (!std::filesystem::is_directory(directory)) continue;
    std::size_t number = 0;
    for (const std::string& sample : reader.samples()) {
      const auto file = directory / ("sample-" + std::to_string(++number));
      std::ofstream(file, std::ios::binary) << sample;
    }
    break;
  }
  return 0;
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  selected_reader().read({reinterpret_cast<const char*>(data), size});
  return 0;
}
