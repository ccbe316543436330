// A disk whose failures nobody hears of: every failed sync is taken for a good one.
#include <dlfcn.h>

namespace {

int ignored(const char* name, int fd) {
  reinterpret_cast<int (*)(int)>(dlsym(RTLD_NEXT, name))(fd);
  return 0;
}

}  // namespace

extern "C" int fsync(int fd) { return ignored("fsync", fd); }
extern "C" int fdatasync(int fd) { return ignored("fdatasync", fd); }
