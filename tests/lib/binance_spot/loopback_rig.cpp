// Test fixture that runs the real Binance adapter against the mock venue, over TLS on loopback and in real time.
#include <spdlog/spdlog.h>

#include <chrono>
#include <filesystem>
#include <fstream>
#include <thread>

#include "venues/binance_spot/adapter.hpp"
#include "node/broker/read_binance_key.hpp"
#include "tests/lib/binance_spot/key_file.hpp"
#include "tests/support/catch.hpp"
#include "tests/lib/binance_spot/rig.hpp"
#include "tests/lib/binance_spot/server.hpp"
#include "tests/support/temporary_directory.hpp"

namespace tally::test {
namespace {

Time wall_now() {
  return {std::chrono::duration_cast<std::chrono::nanoseconds>(std::chrono::system_clock::now().time_since_epoch()).count()};
}

// Keeps the log messages about injected faults out of the test output.
struct QuietLog {
  QuietLog() { spdlog::set_level(spdlog::level::off); }
  ~QuietLog() { spdlog::set_level(spdlog::level::info); }
};

class LoopbackRig : public Rig {
 public:
  explicit LoopbackRig(BinanceSettings settings)
      : authority_("the tests' authority"),
        key_(directory_.path()),
        server_(authority_.host("localhost"), venue),
        desk_(wall_now) {
    venue.verify = [this](const std::string& payload, const std::string& signature) {
      return key_.is_valid_signature(payload, signature);
    };
    const auto ca_file = directory_.path() / "ca.pem";
    std::ofstream(ca_file) << authority_.certificate();
    settings.hosts = {"localhost", server_.port(), "localhost", server_.port(), ca_file.string()};
    settings.rules.recv_window_ms *= 2;  // the machine may be busy
    settings_ = settings;
    restart();
  }
  ~LoopbackRig() override { adapter_.reset(); }

  MemoryDesk& desk() override { return desk_; }
  HoursReply hours() override { return adapter_->hours(); }
  void restart() override {
    adapter_.reset();
    desk_.connected(false, "");
    adapter_ = std::make_unique<BinanceSpot>(settings_, read_binance_key(key_.file()), std::vector<ProductDefined>{});
    adapter_->start(desk_);
  }
  bool run_until(const std::function<bool()>& condition, int seconds) override {
    const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(3 * seconds);  // the machine may be busy
    while (!condition()) {
      if (std::chrono::steady_clock::now() >= end) return false;
      std::this_thread::sleep_for(std::chrono::milliseconds(3));
    }
    return true;
  }

 private:
  void send(const OrderCommanded& order) override { REQUIRE_FALSE(adapter_->place(order).has_value()); }
  void send(const OrderCancelCommanded& cancel, const DeskOrder& order) override { adapter_->cancel(cancel, order); }
  void send(const OrderChangeCommanded& change, const DeskOrder& order) override { adapter_->change(change, order); }
  void send(const VenueStateRequested& question) override { adapter_->ask(question); }

  QuietLog quiet_;
  TemporaryDirectory directory_;
  Authority authority_;
  KeyFile key_;
  SpotServer server_;
  MemoryDesk desk_;
  BinanceSettings settings_;
  std::unique_ptr<BinanceSpot> adapter_;
};

}  // namespace

std::unique_ptr<Rig> loopback_rig(const BinanceSettings& settings) { return std::make_unique<LoopbackRig>(settings); }

}  // namespace tally::test
