// A preloaded library that makes the disk always report free space.
#include <dlfcn.h>
#include <sys/statvfs.h>

extern "C" int statvfs(const char* path, struct statvfs* disk) {
  const int result = reinterpret_cast<int (*)(const char*, struct statvfs*)>(dlsym(RTLD_NEXT, "statvfs"))(path, disk);
  disk->f_bavail = disk->f_bfree = disk->f_blocks = fsblkcnt_t{1} << 34;
  return result;
}
