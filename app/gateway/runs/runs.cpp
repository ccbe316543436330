// The queue of the console's background jobs ("runs"), such as backtests. One worker thread executes them in order, each as a
// child process with its own folder. The queue is stored on disk and survives a restart.
#include "app/gateway/runs/runs.hpp"

#include <fcntl.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <boost/json.hpp>
#include <charconv>
#include <fstream>

#include "actors/host/live/time_authority.hpp"
#include "app/gateway/runs/bar_export.hpp"
#include "app/gateway/runs/prepared_run.hpp"
#include "app/gateway/runs/run_process.hpp"
#include "messages/json_codec.hpp"
#include "node/core/failure.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/private_directory.hpp"

namespace tally {
namespace {

namespace fs = std::filesystem;
using namespace std::chrono_literals;

constexpr std::size_t lines_shown = 200;
constexpr std::uintmax_t run_output_bytes_shown = 256 << 10;  // only the end of the output is shown
constexpr std::uintmax_t result_max = 8 << 20;                // bytes
constexpr auto run_process_timeout = 20s;                     // a stopped backtest needs time to write its partial results

bool is_run_finished(const Run& run) { return run.state != RunState::waiting && run.state != RunState::running; }

// Creates a directory that only its owner can access. The owner may be another user, even if this process runs as root.
void make_owner_only_directory(const fs::path& directory) {
  fs::create_directories(directory);
  fs::permissions(directory, fs::perms::owner_all, fs::perm_options::replace);
}

// Returns an empty string if the file is missing or larger than result_max.
std::string text_of_file(const fs::path& file) {
  std::error_code missing;
  const std::uintmax_t size = fs::file_size(file, missing);
  return missing || size > result_max ? std::string() : read_if_there(file).value_or("");
}

std::string read_output_tail(const fs::path& file) {
  std::ifstream in(file, std::ios::binary | std::ios::ate);
  if (!in) return {};
  const auto size = static_cast<std::uintmax_t>(in.tellg());
  std::string text(std::min(size, run_output_bytes_shown), '\0');
  in.seekg(static_cast<std::streamoff>(size - text.size()));
  in.read(text.data(), static_cast<std::streamsize>(text.size()));
  text.resize(static_cast<std::size_t>(in.gcount()));
  if (size > run_output_bytes_shown) text.erase(0, text.find('\n') + 1);
  return text;
}

// Lists regular files only. Symbolic links are never treated as a run's output.
std::vector<RunFile> files_of(const RunFolder& folder) {
  std::vector<RunFile> files;
  std::error_code none;
  for (const auto& entry : fs::directory_iterator(folder.files(), none)) {
    std::error_code stat_error;
    if (entry.symlink_status(stat_error).type() == fs::file_type::regular)
      files.push_back({entry.path().filename().string(), static_cast<std::int64_t>(entry.file_size(stat_error))});
  }
  std::ranges::sort(files, {}, &RunFile::name);
  return files;
}

void write_run_inputs(const PreparedRun& prepared, const RunFolder& folder) {
  if (prepared.files.empty()) return;
  make_owner_only_directory(folder.inputs());
  for (const auto& [name, content] : prepared.files) write_private_file_atomically(folder.inputs() / name, content);
  for (const auto& [name, source] : prepared.copies) {
    if (!fs::exists(source)) throw TryAgain(source.filename().string() + " is not on this node. Try again, or upload it again");
    std::error_code no_link;
    fs::create_hard_link(fs::canonical(source), folder.inputs() / name, no_link);
    if (no_link) fs::copy_file(source, folder.inputs() / name);
  }
}

RunPaths resolve_run_paths(const fs::path& data, const RunSettings& settings) {
  RunPaths places{settings.program, data, {}, {}};
  if (places.program.empty()) places.program = fs::read_symlink("/proc/self/exe").replace_filename("tally");
  for (const fs::path& folder : settings.data_files) places.data_files.push_back(fs::canonical(folder));
  try {
    places.examples = fs::canonical(profile_file({}, {})).parent_path();
  } catch (const std::exception&) {
    // The project's cfg/ is not installed, so there are no examples.
  }
  return places;
}

}  // namespace

Runs::Runs(const DataDirectory& data, const RunSettings& settings)
    : directory_(fs::absolute(data.path) / "console" / "runs"),
      data_(fs::absolute(data.path)),
      paths_(resolve_run_paths(data_, settings)),
      on_failure_(settings.on_failure) {
  const AsOwnerOf owner(data_);
  make_private_directory(directory_.parent_path());
  make_owner_only_directory(directory_);
  lock_file_ = OpenFile(directory_ / "lock", O_RDWR | O_CREAT);
  owns_directory_ = lock_file_.try_lock();
  if (!owns_directory_) return;
  load_saved_runs();
  worker_ = std::thread([this] { process_queue(); });
}

Runs::~Runs() {
  shutting_down_ = true;
  {
    const Lock lock(mutex_);
    changed_.notify_all();
  }
  if (worker_.joinable()) worker_.join();
}

Runs::Lock Runs::locked() {
  if (!owns_directory_) throw Refused("another console manages the runs of this data directory. Use that console, or stop it");
  return Lock(mutex_);
}

void Runs::load_saved_runs() {
  for (const auto& entry : fs::directory_iterator(directory_)) {
    const std::string name = entry.path().filename().string();
    int number = 0;
    const auto [end, error] = std::from_chars(name.data(), name.data() + name.size(), number);
    if (error != std::errc() || end != name.data() + name.size() || number <= 0) continue;
    last_number_ = std::max(last_number_, number);
    try {
      StoredRun stored;
      json_codec::read(boost::json::parse(read_file(folder(number).record())), JsonPath(), stored);
      QueuedRun& queued = runs_[number];
      queued.stored = std::move(stored);
      if (queued.stored.run.state != RunState::running) continue;
      queued.stored.run.state = RunState::lost;
      queued.stored.run.outcome = "The console was stopped during the run, so there is no result. Start the run again";
      save(queued);
    } catch (const std::exception& failed) {
      runs_.erase(number);
      spdlog::warn("console: skipping invalid run folder {}: {}", entry.path().string(), failed.what());
    }
  }
}

// The list is fetched once and cached, because it does not change while the console runs.
const std::vector<DrillOffered>& Runs::drills() {
  const Lock lock(drills_mutex_);
  if (!drills_.empty()) return drills_;
  const RunFolder scratch{directory_ / "drills"};
  make_owner_only_directory(scratch.path);
  RunProcess list({paths_.program.string(), "drill", "list", "--json"}, scratch.path, {scratch.json_output(), scratch.output()});
  for (const auto deadline = std::chrono::steady_clock::now() + run_process_timeout; !list.ended();
       std::this_thread::sleep_for(2ms))
    if (std::chrono::steady_clock::now() > deadline)
      throw TryAgain("cannot list the drills: tally drill list timed out. Try again");
  if (list.code() != 0) throw Failure("cannot list the drills: " + read_output_tail(scratch.output()));
  drills_ = parse_drill_list(read_file(scratch.json_output()));
  return drills_;
}

RunChoices Runs::choices() {
  return {example_backtest_configs(paths_.examples), files_below(paths_.data_files), !paths_.data_files.empty(), drills()};
}

Run Runs::start(const RunAsked& request, const std::string& by, const std::string& key) {
  const std::string title = validate_run_and_make_title(request, request.drill ? drills() : std::vector<DrillOffered>());
  const Lock lock = locked();
  const QueuedRun* queued = find_by_idempotency_key(by, key);
  if (queued && queued->stored.asked != request)
    throw Denied("this idempotency key was already used for a different request (run " + queued->stored.run.id +
                 "). Use a new key");
  return queued ? with_progress(*queued) : enqueue({request, title}, by, key);
}

Run Runs::start_prepared(const PreparedRun& prepared, const std::string& by, const std::string& key) {
  const Lock lock = locked();
  const QueuedRun* queued = find_by_idempotency_key(by, key);
  return queued ? with_progress(*queued) : enqueue(prepared, by, key);
}

const Runs::QueuedRun* Runs::find_by_idempotency_key(const std::string& by, const std::string& key) const {
  for (const auto& [number, queued] : runs_)
    if (!key.empty() && queued.stored.key == key && queued.stored.run.by == by) return &queued;
  return nullptr;
}

Run Runs::enqueue(const PreparedRun& prepared, const std::string& by, const std::string& key) {
  const RunAsked& asked = prepared.request;
  const auto is_waiting = [](const auto& each) { return each.second.stored.run.state == RunState::waiting; };
  if (static_cast<std::size_t>(std::ranges::count_if(runs_, is_waiting)) >= waiting_max)
    throw TryAgain(std::to_string(waiting_max) + " runs are already queued. Wait for one to finish, or stop one");
  const AsOwnerOf owner(data_);
  const int number = last_number_ + 1;
  const RunFolder run_folder = folder(number);
  fs::remove_all(run_folder.path);  // left over from a failed attempt
  make_owner_only_directory(run_folder.path);
  write_run_inputs(prepared, run_folder);
  if (asked.config) write_private_file_atomically(run_folder.config(), *asked.config);
  QueuedRun& queued = runs_[number];
  last_number_ = number;
  queued.stored.run.id = std::to_string(number);
  queued.stored.run.kind = kind_of(asked);
  queued.stored.run.title = prepared.title;
  queued.stored.run.by = by;
  queued.stored.run.asked_at = wall_clock();
  queued.stored.asked = asked;
  queued.stored.key = key;
  save(queued);
  changed_.notify_all();
  return with_progress(queued);
}

void Runs::process_queue() {
  const AsOwnerOf owner(data_);
  Lock lock(mutex_);
  while (!shutting_down_) {
    drop_oldest();
    const auto next = std::ranges::find(runs_, RunState::waiting, [](const auto& each) { return each.second.stored.run.state; });
    if (next == runs_.end()) {
      changed_.wait(lock);
      continue;
    }
    execute(next->first, next->second, lock);
    if (next->second.remove_when_finished) drop(next);
  }
}

// `queued` stays valid while the lock is released, because only the worker thread erases a running job.
void Runs::execute(int number, QueuedRun& queued, Lock& lock) {
  Run& run = queued.stored.run;
  run.state = RunState::running;
  run.began_at = wall_clock();
  save(queued);
  Run ended = run;
  lock.unlock();
  RunOutcome outcome;
  try {
    outcome = run_process(number, queued.stored.asked, queued.stop_requested);
  } catch (const std::exception& failed) {
    outcome = {RunState::failed, failed.what(), {}};
  }
  ended.state = outcome.state;
  ended.outcome = outcome.sentence;
  if (outcome.line != 0) ended.line = outcome.line;
  if (ended.state == RunState::failed && on_failure_) on_failure_(ended);
  lock.lock();
  run.state = outcome.state;
  run.outcome = outcome.sentence;
  run.line = ended.line;
  run.figures = outcome.figures;
  run.ended_at = wall_clock();
  save(queued);
}

RunOutcome Runs::run_process(int number, const RunAsked& request, const std::atomic<bool>& stop_requested) {
  const RunFolder run_folder = folder(number);
  const RunKind kind = kind_of(request);
  if (const auto plan = read_if_there(run_folder.inputs() / PreparedRun::export_file))
    export_bars(parse_run_input<BarExport>(*plan), data_, run_folder.inputs(), [&] { return stop_requested || shutting_down_; });
  std::vector<std::string> command = command_of(request, paths_, run_folder);
  if (const auto arguments = read_if_there(run_folder.inputs() / PreparedRun::arguments_file))
    std::ranges::copy(parse_run_input<std::vector<std::string>>(*arguments), std::back_inserter(command));
  RunProcess process(command, run_folder.path,
                     {kind == RunKind::drill ? run_folder.output() : run_folder.json_output(), run_folder.output()});
  while (!process.ended() && !stop_requested && !shutting_down_) std::this_thread::sleep_for(10ms);
  const bool was_stopped = !process.ended();
  if (was_stopped) process.stop(shutting_down_ ? 1s : run_process_timeout);
  if (shutting_down_ && was_stopped)
    return {RunState::lost, "The console was stopped during the run, so there is no result. Start the run again", {}};
  return outcome_of(kind,
                    {process.code(), was_stopped, text_of_file(run_folder.result(kind)), read_output_tail(run_folder.output())});
}

void Runs::save(const QueuedRun& queued) const {
  const fs::path file = RunFolder{directory_ / queued.stored.run.id}.record();
  try {
    write_private_file_atomically(file, boost::json::serialize(json_codec::write(queued.stored)) + '\n');
  } catch (const std::exception& error) {
    spdlog::warn("console: cannot save {}: {}", file.string(), error.what());
  }
}

void Runs::drop(std::map<int, QueuedRun>::iterator run) {
  std::error_code error;
  fs::remove_all(folder(run->first).path, error);
  if (error) spdlog::warn("console: cannot remove {}: {}", folder(run->first).path.string(), error.message());
  runs_.erase(run);
}

void Runs::drop_oldest() {
  const auto ended = [](const auto& each) { return is_run_finished(each.second.stored.run); };
  for (auto count = std::ranges::count_if(runs_, ended); count > static_cast<std::ptrdiff_t>(kept_max); --count)
    drop(std::ranges::find_if(runs_, ended));
}

std::map<int, Runs::QueuedRun>::iterator Runs::require_run(const std::string& id) {
  const auto found = std::ranges::find(runs_, id, [](const auto& each) { return each.second.stored.run.id; });
  if (found == runs_.end()) throw NotFound("run " + id.substr(0, 20) + " not found. Only the newest 40 finished runs are kept");
  return found;
}

Run Runs::with_progress(const QueuedRun& queued) const {
  Run run = queued.stored.run;
  if (run.state == RunState::running)
    run.percent = last_progress_percent(read_output_tail(RunFolder{directory_ / run.id}.output()));
  return run;
}

std::vector<Run> Runs::all(std::string_view key_prefix) {
  const Lock lock = locked();
  std::vector<Run> all;
  for (auto each = runs_.rbegin(); each != runs_.rend(); ++each)
    if (each->second.stored.key.starts_with(key_prefix)) all.push_back(with_progress(each->second));
  return all;
}

RunDetail Runs::detail(const std::string& id) {
  const Lock lock = locked();
  const QueuedRun& queued = require_run(id)->second;
  const RunFolder run_folder{directory_ / id};
  RunDetail detail{
      with_progress(queued), queued.stored.asked, lines_in(read_output_tail(run_folder.output()), lines_shown), {}, {}};
  if (const auto tested = read_if_there(run_folder.inputs() / PreparedRun::tested_file))
    detail.tested = parse_run_input<TestedStrategy>(*tested);
  if (!is_run_finished(detail.run)) return detail;
  detail.files = files_of(run_folder);
  boost::system::error_code unreadable;
  boost::json::value result = boost::json::parse(text_of_file(run_folder.result(detail.run.kind)), unreadable);
  if (!unreadable) detail.result = std::move(result);
  return detail;
}

void Runs::stop(const std::string& id) {
  const Lock lock = locked();
  QueuedRun& queued = require_run(id)->second;
  if (is_run_finished(queued.stored.run)) return;
  queued.stop_requested = true;
  if (queued.stored.run.state == RunState::running) return;
  queued.stored.run.state = RunState::stopped;
  queued.stored.run.outcome = "The run was cancelled before it started";
  queued.stored.run.ended_at = wall_clock();
  save(queued);
}

void Runs::remove(const std::string& id) {
  const Lock lock = locked();
  const auto run = require_run(id);
  if (run->second.stored.run.state != RunState::running) return drop(run);
  run->second.stop_requested = run->second.remove_when_finished = true;
}

std::string Runs::input(const std::string& id, const std::string& name) {
  const Lock lock = locked();
  return read_file(folder(require_run(id)->first).inputs() / name);
}

std::string Runs::content(const std::string& id, const std::string& name) {
  const Lock lock = locked();
  const RunFolder run_folder{directory_ / require_run(id)->second.stored.run.id};
  const std::vector<RunFile> files = files_of(run_folder);
  const auto file = std::ranges::find(files, name, &RunFile::name);
  if (file == files.end()) throw NotFound("run " + id + " has no file of that name. Open the run to see its files");
  const fs::path path = run_folder.files() / file->name;
  if (static_cast<std::uintmax_t>(file->bytes) > file_bytes_max)
    throw Refused("the file is too large to download. Copy it from the server: " + path.string());
  return read_file(path);
}

}  // namespace tally
