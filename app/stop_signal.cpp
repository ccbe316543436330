#include "app/stop_signal.hpp"

#include <semaphore.h>
#include <signal.h>

namespace tally {
namespace {

volatile sig_atomic_t stop_asked = 0;
sem_t stop_posted;

void ask(int signal) {
  if (stop_asked) {
    ::signal(signal, SIG_DFL);
    ::raise(signal);
  }
  stop_asked = 1;
  ::sem_post(&stop_posted);
}

void set(void (*handler)(int)) {
  struct sigaction action {};
  action.sa_handler = handler;  // without SA_RESTART: what waits is woken
  sigaction(SIGINT, &action, nullptr);
  sigaction(SIGTERM, &action, nullptr);
}

}  // namespace

StopSignal::StopSignal() {
  stop_asked = 0;
  ::sem_init(&stop_posted, 0, 0);
  set(ask);
}
StopSignal::~StopSignal() { set(SIG_DFL); }
bool StopSignal::asked() const { return stop_asked != 0; }

void StopSignal::wait() const {
  while (!asked()) ::sem_wait(&stop_posted);
}

}  // namespace tally
