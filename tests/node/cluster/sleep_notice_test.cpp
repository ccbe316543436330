// Sleep as logind tells of it, on a bus of the test's own with a logind that is two calls long. Skipped without dbus-daemon.
#include "node/cluster/sleep_notice.hpp"

#include <poll.h>
#include <signal.h>
#include <sys/wait.h>
#include <systemd/sd-bus.h>
#include <unistd.h>

#include <atomic>
#include <chrono>
#include <cstdlib>
#include <string>

#include "tests/support/catch.hpp"
#include "tests/support/skip.hpp"

using namespace tally;

namespace {

// dbus-daemon, which says its address on a pipe.
class PrivateBus {
 public:
  PrivateBus() {
    int said[2];
    REQUIRE(::pipe(said) == 0);
    child_ = ::fork();
    if (child_ == 0) {
      ::dup2(said[1], STDOUT_FILENO);
      ::execlp("dbus-daemon", "dbus-daemon", "--session", "--nofork", "--nopidfile", "--print-address=1", nullptr);
      ::_exit(127);
    }
    ::close(said[1]);
    char byte = 0;
    while (::read(said[0], &byte, 1) == 1 && byte != '\n') address_ += byte;
    ::close(said[0]);
  }
  ~PrivateBus() {
    ::kill(child_, SIGTERM);
    ::waitpid(child_, nullptr, 0);
  }
  const std::string& address() const { return address_; }   // empty: it is not installed

 private:
  pid_t child_ = -1;
  std::string address_;
};

// Gives out one lock at a time and tells of sleep.
class Logind {
 public:
  explicit Logind(const std::string& address) {
    REQUIRE(sd_bus_new(&bus_) >= 0);
    REQUIRE(sd_bus_set_address(bus_, address.c_str()) >= 0);
    REQUIRE(sd_bus_set_bus_client(bus_, 1) >= 0);
    REQUIRE(sd_bus_negotiate_fds(bus_, 1) >= 0);
    REQUIRE(sd_bus_start(bus_) >= 0);
    static const sd_bus_vtable table[] = {SD_BUS_VTABLE_START(0),
                                          SD_BUS_METHOD("Inhibit", "ssss", "h", &Logind::inhibit, SD_BUS_VTABLE_UNPRIVILEGED),
                                          SD_BUS_VTABLE_END};
    REQUIRE(sd_bus_add_object_vtable(bus_, nullptr, path, interface, table, this) >= 0);
    REQUIRE(sd_bus_request_name(bus_, "org.freedesktop.login1", 0) >= 0);
  }
  ~Logind() {
    if (lock_ >= 0) ::close(lock_);
    sd_bus_flush_close_unref(bus_);
  }

  void say_sleep(bool begins) { say("PrepareForSleep", begins); }
  void say_shutdown(bool begins) { say("PrepareForShutdown", begins); }
  void say(const char* notice, bool begins) {
    REQUIRE(sd_bus_emit_signal(bus_, path, interface, notice, "b", begins ? 1 : 0) >= 0);
  }

  // Answers calls until `done`; false after 10 s.
  template <class Done>
  bool serve_until(Done done) {
    const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(10);
    while (std::chrono::steady_clock::now() < end) {
      if (done()) return true;
      if (sd_bus_process(bus_, nullptr) == 0) sd_bus_wait(bus_, 5'000);
    }
    return false;
  }

  // Whether somebody holds sleep up: its end of the pipe is open.
  bool held_up() const {
    if (lock_ < 0) return false;
    pollfd file{lock_, POLLIN, 0};
    ::poll(&file, 1, 0);
    return (file.revents & POLLHUP) == 0;
  }
  int locks() const { return locks_; }
  std::string asked_for;
  bool denies = false;           // who asks for a lock

 private:
  static constexpr const char* path = "/org/freedesktop/login1";
  static constexpr const char* interface = "org.freedesktop.login1.Manager";

  static int inhibit(sd_bus_message* call, void* self, sd_bus_error*) {
    auto& logind = *static_cast<Logind*>(self);
    const char *what = "", *who = "", *why = "", *mode = "";
    sd_bus_message_read(call, "ssss", &what, &who, &why, &mode);
    logind.asked_for = std::string(what) + " " + who + " " + mode;
    if (logind.denies) return -EACCES;
    int ends[2];
    if (::pipe(ends) != 0) return -errno;
    if (logind.lock_ >= 0) ::close(logind.lock_);
    logind.lock_ = ends[0];
    ++logind.locks_;
    const int result = sd_bus_reply_method_return(call, "h", ends[1]);
    ::close(ends[1]);
    return result;
  }

  sd_bus* bus_ = nullptr;
  int lock_ = -1;
  int locks_ = 0;
};

}  // namespace

TEST_CASE("Sleep waits until leadership was handed on, and is held up again once the machine is awake") {
  const PrivateBus bus;
  if (bus.address().empty()) {
    skip_test("dbus-daemon is not installed");
    return;
  }
  ::setenv("DBUS_SYSTEM_BUS_ADDRESS", bus.address().c_str(), 1);
  Logind logind(bus.address());
  std::atomic<int> handed_on = 0, awake = 0;
  std::atomic<bool> was_held_up = false;
  SleepNotice notice({[&] {
                        was_held_up = logind.held_up();
                        ++handed_on;
                      },
                      [&] { ++awake; }});
  REQUIRE(logind.serve_until([&] { return logind.locks() == 1; }));
  CHECK(logind.asked_for == "sleep:shutdown tallystick delay");
  for (int round = 1; round <= 2; ++round) {
    REQUIRE(logind.serve_until([&] { return logind.held_up(); }));
    CHECK(handed_on == round - 1);
    logind.say_sleep(true);
    REQUIRE(logind.serve_until([&] { return !logind.held_up(); }));
    CHECK(handed_on == round);
    CHECK(was_held_up);
    CHECK(awake == round - 1);
    logind.say_sleep(false);
    REQUIRE(logind.serve_until([&] { return logind.locks() == round + 1; }));
    CHECK(awake == round);
  }
}

TEST_CASE("A machine that shuts down is held up as one that goes to sleep, and who may not hold it up is told all the same") {
  const PrivateBus bus;
  if (bus.address().empty()) {
    skip_test("dbus-daemon is not installed");
    return;
  }
  ::setenv("DBUS_SYSTEM_BUS_ADDRESS", bus.address().c_str(), 1);
  Logind logind(bus.address());
  logind.denies = GENERATE(false, true);
  std::atomic<int> handed_on = 0;
  SleepNotice notice({[&] {
                        ++handed_on;
                        throw std::runtime_error("what goes wrong there does not go through C");
                      },
                      [] {}});
  REQUIRE(logind.serve_until([&] { return !logind.asked_for.empty(); }));
  logind.say_shutdown(true);
  REQUIRE(logind.serve_until([&] { return handed_on == 1 && !logind.held_up(); }));
  logind.say_sleep(true);
  REQUIRE(logind.serve_until([&] { return handed_on == 2; }));
}

TEST_CASE("Where there is no system bus nothing is told, and ending does not wait") {
  ::setenv("DBUS_SYSTEM_BUS_ADDRESS", "unix:path=/nowhere/at/all", 1);
  int told = 0;
  {
    SleepNotice notice({[&] { ++told; }, [&] { ++told; }});
  }
  CHECK(told == 0);
}
