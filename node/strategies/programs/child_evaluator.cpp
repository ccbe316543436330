// Runs a strategy program as a child process and sends it batches of time steps. Batches are sized by the measured response time.
// If a batch times out, a new process gets its steps one at a time.
#include "node/strategies/programs/child_evaluator.hpp"

#include <fstream>
#include <iostream>
#include <sstream>

#include "messages/hex.hpp"
#include "messages/utf8.hpp"
#include "node/core/piped_process.hpp"
#include "node/strategies/programs/wire.hpp"
#include "persistence/sha256.hpp"
#include "strategy/engine/role_copies.hpp"

namespace tally {
namespace {

using strategy::EvaluatorFailure;

constexpr std::chrono::seconds program_start_timeout{60};
// The Python package ends a step that takes 10 s, and prints where it hung. This deadline covers every other program.
constexpr std::chrono::seconds program_request_timeout{12};
constexpr std::chrono::seconds program_request_target{3};
constexpr std::size_t request_growth_max = 4;

std::vector<std::string> program_environment() {
  const char* const path = std::getenv("PATH");
  return {"PATH=" + std::string(path ? path : "/usr/local/bin:/usr/bin:/bin"),
          "PYTHONPATH=" + bundled_python_path().string(),
          "PYTHONHASHSEED=0",
          "PYTHONDONTWRITEBYTECODE=1",
          "PYTHONUTF8=1",
          "TZ=UTC",
          "OMP_NUM_THREADS=1",
          "OPENBLAS_NUM_THREADS=1",
          "MKL_NUM_THREADS=1"};
}

// Room for the program's own state, its window, and a signal with evidence for every role and step of a batch.
std::size_t response_bytes_max(const strategy::Program& program) {
  constexpr std::size_t base = std::size_t{8} << 20, per_row = 256, limit = std::size_t{256} << 20;
  const std::size_t rows = program.extensions.program->lookback + strategy::Evaluator::batch_max;
  return std::min(base + program.definition.roles.size() * rows * per_row, limit);
}

class ChildEvaluator final : public strategy::Evaluator {
 public:
  // For the determinism check, whose look-ahead test needs whole batches.
  ChildEvaluator(strategy::Program program, bool audit)
      : program_(std::move(program)), audit_(audit), logs_(false), request_steps_(batch_max) {}
  ChildEvaluator(strategy::Program program, ProgramOwner owner) : program_(std::move(program)), owner_(std::move(owner)) {}

  EvaluatorFailure start(std::string_view state) override {
    saved_ = state;
    return launch();
  }

  std::string runtime() const override { return runtime_; }
  bool is_slow_to_replay() const override { return unsaved_time_ > program_request_target; }

  EvaluatorFailure evaluate(std::span<const strategy::TimeStep> steps, std::vector<strategy::ProgramSignal>& signals) override {
    for (std::size_t done = 0, singly_until = 0; done < steps.size();) {
      const auto part = steps.subspan(done, done < singly_until ? 1 : std::min(request_steps_, steps.size() - done));
      const std::size_t first_new = signals.size();
      if (auto failure = evaluate_part(part, signals)) {
        if (!timed_out_ || part.size() == 1) return failure;
        if (auto relaunch_failure = launch()) return relaunch_failure;
        singly_until = done + part.size();
        continue;
      }
      for (strategy::ProgramSignal& signal : std::span(signals).subspan(first_new)) signal.step += done;
      done += part.size();
    }
    return std::nullopt;
  }

  EvaluatorFailure save(std::string& state) override {
    unsaved_.clear();
    unsaved_time_ = {};
    return request(program_wire::steps_line(program_, {}, true), program_request_timeout,
                   [&](std::string_view line) { state = saved_ = program_wire::state_in(line); });
  }

 private:
  // Starts a process, and brings it to the state after the last response.
  EvaluatorFailure launch() {
    try {
      const std::filesystem::path directory = program_.directory.empty() ? "." : program_.directory;
      PipedOptions options{directory, program_environment(), response_bytes_max(program_)};
      options.stop = owner_.stop;
      options.beat = owner_.beat;
      process_.emplace(program_.extensions.program->run, std::move(options));
    } catch (const std::runtime_error& error) {
      return error.what();
    }
    EvaluatorFailure failure = request(program_wire::init_line(program_, saved_, audit_), program_start_timeout,
                                       [&](std::string_view line) { runtime_ = program_wire::runtime_in(line); });
    for (auto line = unsaved_.begin(); !failure && line != unsaved_.end(); ++line)
      failure = request(*line, 2 * program_request_timeout, [](std::string_view) {});
    return failure;
  }

  EvaluatorFailure evaluate_part(std::span<const strategy::TimeStep> steps, std::vector<strategy::ProgramSignal>& signals) {
    const auto began = std::chrono::steady_clock::now();
    std::string sent = program_wire::steps_line(program_, steps, false);
    if (auto failure = request(sent, program_request_timeout,
                               [&](std::string_view line) { program_wire::append_signals(line, program_, steps, signals); }))
      return failure;
    const auto took = std::chrono::steady_clock::now() - began + std::chrono::nanoseconds(1);
    const auto fitting = static_cast<std::size_t>(program_request_target * std::ssize(steps) / took);
    request_steps_ = std::clamp<std::size_t>(fitting, 1, std::min(request_growth_max * request_steps_, batch_max));
    unsaved_.push_back(std::move(sent));
    unsaved_time_ += took;
    return std::nullopt;
  }

  EvaluatorFailure request(const std::string& line, std::chrono::milliseconds timeout,
                           const std::function<void(std::string_view)>& parse_response) {
    const PipeResponse response = process_->request(line, timeout);
    timed_out_ = response.outcome == PipeOutcome::timed_out;
    if (timed_out_ && owner_.stop.stop_requested()) throw strategy::ProgramFailed("the node is stopping");
    switch (response.outcome) {
      case PipeOutcome::flooded:
        return "the program printed too much output for one request. Print less";
      case PipeOutcome::timed_out:
        return "the program did not respond within " + std::to_string(timeout.count() / 1'000) + " s" + last_output(response);
      case PipeOutcome::ended:
        return (process_->ended() == "signal " + std::to_string(SIGALRM) ? "the program took more than 10 s for one time step"
                                                                         : "the program ended with " + process_->ended()) +
               last_output(response);
      case PipeOutcome::done:
        break;
    }
    if (logs_) log_output(response.errors);
    try {
      parse_response(response.output);
    } catch (const program_wire::InvalidResponse& invalid) {
      return "the program's response is invalid: " + std::string(invalid.what());
    }
    return std::nullopt;
  }

  // The tail of the program's stderr, which is where a traceback appears.
  static std::string last_output(const PipeResponse& response) {
    constexpr std::size_t length_max = 3'000;
    std::string text = response.errors.substr(response.errors.size() - std::min(response.errors.size(), length_max));
    text.erase(text.find_last_not_of('\n') + 1);
    return text.empty() ? "" : ". Its last output was:\n" + as_utf8(text);
  }

  void log_output(const std::string& output) const {
    if (output.empty()) return;
    std::istringstream lines(output);
    std::string logged;
    for (std::string line; std::getline(lines, line);)
      logged += std::string(program_.definition.strategy.text()) + ": " + line + '\n';
    std::cerr << logged;
  }

  strategy::Program program_;
  ProgramOwner owner_;
  bool audit_ = false;
  bool logs_ = true;
  std::size_t request_steps_ = request_growth_max;
  std::string saved_;
  std::vector<std::string> unsaved_;  // the requests sent since `saved_`, replayed after a relaunch
  std::chrono::nanoseconds unsaved_time_{};
  bool timed_out_ = false;  // whether the last request timed out
  std::optional<PipedProcess> process_;
  std::string runtime_;
};

}  // namespace

std::filesystem::path bundled_python_path() {
  for (const char* folder : {"python", "../share/tallystick/python"})
    if (std::filesystem::exists(program_directory() / folder / "tallystick")) return program_directory() / folder;
  return {};
}

std::string hash_of_program_files(const std::filesystem::path& directory, const std::vector<std::string>& files) {
  Sha256 hash;
  for (const std::string& name : files) {
    std::ifstream in(directory / name, std::ios::binary);
    if (!in || !std::filesystem::is_regular_file(directory / name))
      throw std::runtime_error("cannot read the program's file " + (directory / name).string());
    const std::uintmax_t size = std::filesystem::file_size(directory / name);
    const std::string header = std::string(name).append(1, '\0').append(std::to_string(size)).append(1, '\0');
    hash.update(std::as_bytes(std::span(header)));
    std::vector<char> piece(std::size_t{1} << 16);  // a program's data files may be larger than the memory
    while (const std::streamsize count = in.read(piece.data(), std::ssize(piece)).gcount())
      hash.update(std::as_bytes(std::span(piece).first(static_cast<std::size_t>(count))));
  }
  return to_hex(hash.finish());
}

std::unique_ptr<strategy::Evaluator> make_child_evaluator(const strategy::Program& program) {
  return make_owned_evaluator(program, {});
}

std::unique_ptr<strategy::Evaluator> make_owned_evaluator(const strategy::Program& program, const ProgramOwner& owner) {
  if (strategy::is_copy(program.definition.roles.front()))
    return strategy::make_evaluator_of_copies(program,
                                              [&](const strategy::Program& copy) { return make_owned_evaluator(copy, owner); });
  try {
    if (hash_of_program_files(program.directory, program.extensions.program->files) != program.extensions.program->hash)
      return nullptr;
  } catch (const std::runtime_error&) {
    return nullptr;
  }
  return std::make_unique<ChildEvaluator>(program, owner);
}

std::unique_ptr<strategy::Evaluator> make_checking_evaluator(const strategy::Program& program, bool audit) {
  return std::make_unique<ChildEvaluator>(program, audit);
}

}  // namespace tally
