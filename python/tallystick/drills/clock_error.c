// Preloaded into a laptop's processes. Adds the seconds in the file DRILL_CLOCK_ERROR to the wall clock, and to no other clock.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

static pthread_once_t loaded = PTHREAD_ONCE_INIT;
static int (*true_clock)(clockid_t, struct timespec*);
static atomic_llong* error_seconds;

static void load(void) {
  true_clock = dlsym(RTLD_NEXT, "clock_gettime");
  const int file = open(getenv("DRILL_CLOCK_ERROR"), O_RDONLY);
  error_seconds = mmap(NULL, sizeof *error_seconds, PROT_READ, MAP_SHARED, file, 0);
  if (error_seconds == MAP_FAILED) abort();
  close(file);
}

int clock_gettime(clockid_t clock, struct timespec* now) {
  pthread_once(&loaded, load);
  if (true_clock(clock, now) != 0) return -1;
  if (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE) now->tv_sec += *error_seconds;
  return 0;
}

static struct timespec reading_of(clockid_t clock) {
  struct timespec now;
  clock_gettime(clock, &now);
  return now;
}

int gettimeofday(struct timeval* out, void* zone) {
  const struct timespec now = reading_of(CLOCK_REALTIME);
  TIMESPEC_TO_TIMEVAL(out, &now);
  return 0;
}

// OpenSSL checks certificates with it.
time_t time(time_t* out) {
  const time_t now = reading_of(CLOCK_REALTIME).tv_sec;
  if (out) *out = now;
  return now;
}

// The kernel needs the deadline in true time. A condition variable does not reveal its clock, so the nearer one is assumed.
int pthread_cond_timedwait(pthread_cond_t* condition, pthread_mutex_t* mutex, const struct timespec* deadline) {
  if (deadline->tv_sec < (reading_of(CLOCK_MONOTONIC).tv_sec + reading_of(CLOCK_REALTIME).tv_sec) / 2)
    return pthread_cond_clockwait(condition, mutex, CLOCK_MONOTONIC, deadline);
  const struct timespec corrected = {deadline->tv_sec - *error_seconds, deadline->tv_nsec};
  return pthread_cond_clockwait(condition, mutex, CLOCK_REALTIME, &corrected);
}
