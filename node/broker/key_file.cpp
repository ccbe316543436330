#include "node/broker/key_file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <memory>
#include <stdexcept>

namespace tally {

std::string read_key_file(const std::filesystem::path& file) {
  constexpr std::size_t bytes_max = 16'384;
  const auto error = [&](const std::string& problem) { return std::runtime_error("key file " + file.string() + problem); };
  const int descriptor = ::open(file.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK);
  if (descriptor < 0) throw error(std::string(": ") + std::strerror(errno));
  const std::unique_ptr<const int, void (*)(const int*)> closer(&descriptor, [](const int* open) { ::close(*open); });
  struct stat status {};
  if (::fstat(descriptor, &status) != 0) throw error(std::string(": ") + std::strerror(errno));
  if (!S_ISREG(status.st_mode)) throw error(" is not a regular file. Check the path");
  if (status.st_uid != ::geteuid())
    throw error(" is owned by another user. Use chown to give it to the user who runs the broker");
  if ((status.st_mode & (S_IRWXG | S_IRWXO)) != 0)
    throw error(" is accessible to other users. Run chmod 600 " + file.string() + " and consider replacing the key");
  std::string text(bytes_max, '\0');
  for (std::size_t size = 0; size < bytes_max;) {
    const ssize_t count = ::read(descriptor, text.data() + size, bytes_max - size);
    if (count < 0) throw error(std::string(": ") + std::strerror(errno));
    size += static_cast<std::size_t>(count);
    if (count > 0) continue;
    text.resize(size);
    return text;
  }
  throw error(" is too large to be a key file. Check the path");
}

}  // namespace tally
