#include "node/cluster/sleep_notice.hpp"

#include <fcntl.h>
#include <poll.h>
#include <spdlog/spdlog.h>
#include <systemd/sd-bus.h>
#include <unistd.h>

#include <chrono>
#include <cstring>
#include <memory>
#include <stdexcept>

namespace tally {
namespace {

constexpr const char* service = "org.freedesktop.login1";
constexpr const char* path = "/org/freedesktop/login1";
constexpr const char* interface = "org.freedesktop.login1.Manager";
constexpr int look_again_ms = 30'000;

using BusPtr = std::unique_ptr<sd_bus, decltype([](sd_bus* bus) { sd_bus_flush_close_unref(bus); })>;
using ReplyPtr = std::unique_ptr<sd_bus_message, decltype([](sd_bus_message* message) { sd_bus_message_unref(message); })>;

void check(int result, const char* what) {
  if (result < 0) throw std::runtime_error(std::string(what) + ": " + std::strerror(-result));
}

}  // namespace

// One connection, while it lasts.
class SleepNotice::Bus {
 public:
  explicit Bus(const Calls& calls) : calls_(calls) {
    sd_bus* bus = nullptr;
    check(sd_bus_open_system(&bus), "cannot connect to the system bus");
    bus_.reset(bus);
    for (const char* notice : {"PrepareForSleep", "PrepareForShutdown"})
      check(sd_bus_match_signal(bus, nullptr, service, path, interface, notice, on_notice, this),
            "cannot subscribe to logind signals");
    hold_up();
  }
  ~Bus() { let_go(); }
  Bus(const Bus&) = delete;
  Bus& operator=(const Bus&) = delete;

  // False once `stop` was closed; throws where the connection ends.
  bool wait(int stop) {
    int more = 0;
    while ((more = sd_bus_process(bus_.get(), nullptr)) > 0) {
    }
    check(more, "cannot read from the system bus");
    pollfd files[] = {{sd_bus_get_fd(bus_.get()), static_cast<short>(sd_bus_get_events(bus_.get())), 0}, {stop, POLLIN, 0}};
    ::poll(files, 2, -1);
    return files[1].revents == 0;
  }

 private:
  // Called by C: nothing may be thrown through it.
  static int on_notice(sd_bus_message* message, void* self, sd_bus_error*) {
    int begins = 0;
    if (sd_bus_message_read(message, "b", &begins) < 0) return 0;
    try {
      static_cast<Bus*>(self)->notice(begins != 0, sd_bus_message_is_signal(message, nullptr, "PrepareForSleep") > 0);
    } catch (const std::exception& error) {
      spdlog::error("cannot handle a sleep or wake notification: {}", error.what());
    }
    return 0;
  }

  void notice(bool begins, bool of_sleep) {
    if (begins) {
      spdlog::info("the machine is about to {}", of_sleep ? "sleep" : "shut down");
      const struct LetGo {   // whatever becomes of the accounts: others wait for it, too
        ~LetGo() { bus.let_go(); }
        Bus& bus;
      } then{*this};
      calls_.before();
    } else {
      spdlog::info("the machine {}", of_sleep ? "woke up" : "is no longer shutting down");
      calls_.after();
      hold_up();
    }
  }

  // Who may not hold sleep up is told of it all the same, if late.
  void hold_up() {
    sd_bus_message* reply = nullptr;
    const int asked = sd_bus_call_method(bus_.get(), service, path, interface, "Inhibit", nullptr, &reply, "ssss",
                                         "sleep:shutdown", "tallystick", "Transferring account leadership to another node",
                                         "delay");
    const ReplyPtr owned(reply);
    if (asked == -EACCES || asked == -EPERM)
      return spdlog::info("logind refused to delay sleep. Leadership transfers may not finish before the machine sleeps");
    check(asked, "cannot obtain a sleep delay from logind");
    int file = -1;
    check(sd_bus_message_read(reply, "h", &file), "cannot read logind's response");
    let_go();
    lock_ = ::fcntl(file, F_DUPFD_CLOEXEC, 0);  // the reply's own is closed with it
  }

  void let_go() {
    if (lock_ >= 0) ::close(lock_);
    lock_ = -1;
  }

  const Calls& calls_;
  BusPtr bus_;
  int lock_ = -1;
};

SleepNotice::SleepNotice(Calls calls) : calls_(std::move(calls)) {
  if (::pipe2(stop_, O_CLOEXEC) != 0) throw std::runtime_error("cannot create a pipe");
  thread_ = std::thread([this] { run(); });
}

SleepNotice::~SleepNotice() {
  ::close(stop_[1]);
  thread_.join();
  ::close(stop_[0]);
}

void SleepNotice::run() {
  std::string said;
  for (;;) {
    try {
      Bus bus(calls_);
      said.clear();
      spdlog::info("subscribed to logind sleep notifications");
      while (bus.wait(stop_[0])) {
      }
      return;
    } catch (const std::exception& error) {
      if (said != error.what())
        spdlog::info("sleep notifications are unavailable, so sleep is detected only on waking: {}", error.what());
      said = error.what();
    }
    pollfd stop{stop_[0], POLLIN, 0};
    ::poll(&stop, 1, look_again_ms);
    if (stop.revents != 0) return;
  }
}

}  // namespace tally
