// A fixture that runs tally as a new user does: in an empty folder, and without specifying a profile.
#pragma once

#include "tests/support/ended.hpp"
#include "tests/support/places.hpp"
#include "tests/support/temporary_directory.hpp"

namespace tally {

class Shell {
 public:
  Ended tally(const std::string& arguments) const {
    return run_command("cd " + path().string() + " && " TALLY_BINARY_DIR "/tally " + arguments, path());
  }
  std::filesystem::path file(const std::string& name, const std::string& text) const {
    std::ofstream(path() / name) << text;
    return path() / name;
  }
  const std::filesystem::path& path() const { return directory_.path(); }

 private:
  TemporaryDirectory directory_;
};

}  // namespace tally
