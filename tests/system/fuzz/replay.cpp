// The fuzzer's main() in builds without libFuzzer. It runs each input once: TALLY_READER=NAME fuzz FILE_OR_CORPUS...
#include <filesystem>
#include <iostream>

#include "persistence/atomic_file.hpp"
#include "tests/system/fuzz/fuzzer.hpp"

int main(int count, char** arguments) {
  LLVMFuzzerInitialize(&count, &arguments);
  bool any = false;
  const auto replay = [&](const std::filesystem::path& file) {
    std::cerr << "Running " << file.string() << '\n';
    const std::string input = tally::read_file(file);
    LLVMFuzzerTestOneInput(reinterpret_cast<const std::uint8_t*>(input.data()), input.size());
    any = true;
  };
  for (int i = 1; i < count; ++i) {
    if (std::filesystem::is_directory(arguments[i])) {
      for (const auto& file : std::filesystem::directory_iterator(arguments[i])) replay(file.path());
    } else {
      replay(arguments[i]);
    }
  }
  if (!any) std::cerr << "There is no input to replay. Name a file, or run tools/fuzz to generate inputs.\n";
  return any ? 0 : 2;
}
