// A preloaded library that hides disk failures by reporting every failed sync as successful.
#include <dlfcn.h>

namespace {

int ignored(const char* name, int fd) {
  reinterpret_cast<int (*)(int)>(dlsym(RTLD_NEXT, name))(fd);
  return 0;
}

}  // namespace

extern "C" int fsync(int fd) { return ignored("fsync", fd); }
extern "C" int fdatasync(int fd) { return ignored("fdatasync", fd); }
