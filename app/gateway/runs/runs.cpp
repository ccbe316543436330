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
constexpr std::uintmax_t said_shown = 256 << 10;  // bytes, of the end
constexpr std::uintmax_t result_max = 8 << 20;    // bytes
constexpr auto patience = 20s;                    // a large backtest writes what it has when it is stopped

bool over(const Run& run) { return run.state != RunState::waiting && run.state != RunState::running; }

// For its owner alone, who may be another than root, who makes it.
void make_closed_directory(const fs::path& directory) {
  fs::create_directories(directory);
  fs::permissions(directory, fs::perms::owner_all, fs::perm_options::replace);
}

// Empty where there is none.
std::string text_of_file(const fs::path& file) {
  std::error_code missing;
  const std::uintmax_t size = fs::file_size(file, missing);
  return missing || size > result_max ? std::string() : read_if_there(file).value_or("");
}

std::string end_of_file(const fs::path& file) {
  std::ifstream in(file, std::ios::binary | std::ios::ate);
  if (!in) return {};
  const auto size = static_cast<std::uintmax_t>(in.tellg());
  std::string text(std::min(size, said_shown), '\0');
  in.seekg(static_cast<std::streamoff>(size - text.size()));
  in.read(text.data(), static_cast<std::streamsize>(text.size()));
  text.resize(static_cast<std::size_t>(in.gcount()));
  if (size > said_shown) text.erase(0, text.find('\n') + 1);
  return text;
}

// No link among them: what a run wrote is a file or nothing.
std::vector<RunFile> files_of(const RunFolder& folder) {
  std::vector<RunFile> files;
  std::error_code none;
  for (const auto& entry : fs::directory_iterator(folder.files(), none)) {
    std::error_code gone;
    if (entry.symlink_status(gone).type() == fs::file_type::regular)
      files.push_back({entry.path().filename().string(), static_cast<std::int64_t>(entry.file_size(gone))});
  }
  std::ranges::sort(files, {}, &RunFile::name);
  return files;
}

void write_run_inputs(const PreparedRun& prepared, const RunFolder& folder) {
  if (prepared.files.empty()) return;
  make_closed_directory(folder.inputs());
  for (const auto& [name, content] : prepared.files) write_private_file_atomically(folder.inputs() / name, content);
  for (const auto& [name, source] : prepared.copies) {
    if (!fs::exists(source)) throw TryAgain(source.filename().string() + " is not on this node. Try again, or upload it again");
    std::error_code no_link;
    fs::create_hard_link(fs::canonical(source), folder.inputs() / name, no_link);
    if (no_link) fs::copy_file(source, folder.inputs() / name);
  }
}

RunPlaces places_of(const fs::path& data, const RunSettings& settings) {
  RunPlaces places{settings.program, data, {}, {}};
  if (places.program.empty()) places.program = fs::read_symlink("/proc/self/exe").replace_filename("tally");
  for (const fs::path& folder : settings.data_files) places.data_files.push_back(fs::canonical(folder));
  try {
    places.examples = fs::canonical(profile_file({}, {})).parent_path();
  } catch (const std::exception&) {
    // The project's cfg/ was not installed: there are no examples, then.
  }
  return places;
}

}  // namespace

Runs::Runs(const DataDirectory& data, const RunSettings& settings)
    : directory_(fs::absolute(data.path) / "console" / "runs"),
      data_(fs::absolute(data.path)),
      places_(places_of(data_, settings)),
      on_failure_(settings.on_failure) {
  const AsOwnerOf owner(data_);
  make_private_directory(directory_.parent_path());
  make_closed_directory(directory_);
  lock_file_ = OpenFile(directory_ / "lock", O_RDWR | O_CREAT);
  ours_ = lock_file_.try_lock();
  if (!ours_) return;
  read_kept();
  worker_ = std::thread([this] { work(); });
}

Runs::~Runs() {
  closing_ = true;
  {
    const Lock lock(mutex_);
    changed_.notify_all();
  }
  if (worker_.joinable()) worker_.join();
}

Runs::Lock Runs::locked() {
  if (!ours_) throw Refused("another console manages the runs of this data directory. Use that console, or stop it");
  return Lock(mutex_);
}

void Runs::read_kept() {
  for (const auto& entry : fs::directory_iterator(directory_)) {
    const std::string name = entry.path().filename().string();
    int number = 0;
    const auto [end, error] = std::from_chars(name.data(), name.data() + name.size(), number);
    if (error != std::errc() || end != name.data() + name.size() || number <= 0) continue;
    last_ = std::max(last_, number);
    try {
      StoredRun kept;
      json_codec::read(boost::json::parse(read_file(folder(number).record())), JsonPath(), kept);
      Held& held = runs_[number];
      held.kept = std::move(kept);
      if (held.kept.run.state != RunState::running) continue;
      held.kept.run.state = RunState::lost;
      held.kept.run.outcome = "The console was stopped during the run, so there is no result. Start the run again";
      keep(held);
    } catch (const std::exception& failed) {
      runs_.erase(number);
      spdlog::warn("console: skipping invalid run folder {}: {}", entry.path().string(), failed.what());
    }
  }
}

// The program is asked once: what it can do does not change while it runs.
const std::vector<DrillOffered>& Runs::drills() {
  const Lock lock(drills_mutex_);
  if (!drills_.empty()) return drills_;
  const RunFolder aside{directory_ / "drills"};
  make_closed_directory(aside.path);
  RunProcess list({places_.program.string(), "drill", "list", "--json"}, aside.path, {aside.answer(), aside.said()});
  for (const auto until = std::chrono::steady_clock::now() + patience; !list.ended(); std::this_thread::sleep_for(2ms))
    if (std::chrono::steady_clock::now() > until) throw TryAgain("cannot list the drills: tally drill list timed out. Try again");
  if (list.code() != 0) throw Failure("cannot list the drills: " + end_of_file(aside.said()));
  drills_ = drills_in(read_file(aside.answer()));
  return drills_;
}

RunChoices Runs::choices() {
  return {configs_in(places_.examples), files_below(places_.data_files), !places_.data_files.empty(), drills()};
}

Run Runs::start(const RunAsked& asked, const std::string& by, const std::string& key) {
  const std::string title = checked_title(asked, asked.drill ? drills() : std::vector<DrillOffered>());
  const Lock lock = locked();
  const Held* held = with_key(by, key);
  if (held && held->kept.asked != asked)
    throw Denied("this idempotency key was already used for a different request (run " + held->kept.run.id + "). Use a new key");
  return held ? shown(*held) : enqueue({asked, title}, by, key);
}

Run Runs::start_prepared(const PreparedRun& prepared, const std::string& by, const std::string& key) {
  const Lock lock = locked();
  const Held* held = with_key(by, key);
  return held ? shown(*held) : enqueue(prepared, by, key);
}

const Runs::Held* Runs::with_key(const std::string& by, const std::string& key) const {
  for (const auto& [number, held] : runs_)
    if (!key.empty() && held.kept.key == key && held.kept.run.by == by) return &held;
  return nullptr;
}

Run Runs::enqueue(const PreparedRun& prepared, const std::string& by, const std::string& key) {
  const RunAsked& asked = prepared.request;
  const auto waits = [](const auto& each) { return each.second.kept.run.state == RunState::waiting; };
  if (static_cast<std::size_t>(std::ranges::count_if(runs_, waits)) >= waiting_max)
    throw TryAgain(std::to_string(waiting_max) + " runs are already queued. Wait for one to finish, or stop one");
  const AsOwnerOf owner(data_);
  const int number = last_ + 1;
  const RunFolder room = folder(number);
  fs::remove_all(room.path);  // of an attempt that failed
  make_closed_directory(room.path);
  write_run_inputs(prepared, room);
  if (asked.config) write_private_file_atomically(room.config(), *asked.config);
  Held& held = runs_[number];
  last_ = number;
  held.kept.run.id = std::to_string(number);
  held.kept.run.kind = kind_of(asked);
  held.kept.run.title = prepared.title;
  held.kept.run.by = by;
  held.kept.run.asked_at = wall_clock();
  held.kept.asked = asked;
  held.kept.key = key;
  keep(held);
  changed_.notify_all();
  return shown(held);
}

void Runs::work() {
  const AsOwnerOf owner(data_);
  Lock lock(mutex_);
  while (!closing_) {
    drop_oldest();
    const auto next = std::ranges::find(runs_, RunState::waiting, [](const auto& each) { return each.second.kept.run.state; });
    if (next == runs_.end()) {
      changed_.wait(lock);
      continue;
    }
    hold(next->first, next->second, lock);
    if (next->second.goes) drop(next);
  }
}

// While it runs its row stays: only this thread takes one away that has begun.
void Runs::hold(int number, Held& held, Lock& lock) {
  Run& run = held.kept.run;
  run.state = RunState::running;
  run.began_at = wall_clock();
  keep(held);
  Run ended = run;
  lock.unlock();
  RunOutcome outcome;
  try {
    outcome = play(number, held.kept.asked, held.stops);
  } catch (const std::exception& failed) {
    outcome = {RunState::failed, failed.what(), {}};
  }
  ended.state = outcome.state;
  ended.outcome = outcome.sentence;
  if (ended.state == RunState::failed && on_failure_) on_failure_(ended);
  lock.lock();
  run.state = outcome.state;
  run.outcome = outcome.sentence;
  run.figures = outcome.figures;
  run.ended_at = wall_clock();
  keep(held);
}

RunOutcome Runs::play(int number, const RunAsked& asked, const std::atomic<bool>& stops) {
  const RunFolder room = folder(number);
  const RunKind kind = kind_of(asked);
  if (const auto plan = read_if_there(room.inputs() / PreparedRun::export_file))
    export_bars(parse_run_input<BarExport>(*plan), data_, room.inputs(), [&] { return stops || closing_; });
  std::vector<std::string> command = command_of(asked, places_, room);
  if (const auto arguments = read_if_there(room.inputs() / PreparedRun::arguments_file))
    std::ranges::copy(parse_run_input<std::vector<std::string>>(*arguments), std::back_inserter(command));
  RunProcess process(command, room.path, {kind == RunKind::drill ? room.said() : room.answer(), room.said()});
  while (!process.ended() && !stops && !closing_) std::this_thread::sleep_for(10ms);
  const bool wished = !process.ended();
  if (wished) process.stop(closing_ ? 1s : patience);
  if (closing_ && wished)
    return {RunState::lost, "The console was stopped during the run, so there is no result. Start the run again", {}};
  return outcome_of(kind, {process.code(), wished, text_of_file(room.result(kind)), end_of_file(room.said())});
}

void Runs::keep(const Held& held) const {
  const fs::path file = RunFolder{directory_ / held.kept.run.id}.record();
  try {
    write_private_file_atomically(file, boost::json::serialize(json_codec::write(held.kept)) + '\n');
  } catch (const std::exception& error) {
    spdlog::warn("console: cannot save {}: {}", file.string(), error.what());
  }
}

void Runs::drop(std::map<int, Held>::iterator run) {
  std::error_code kept;
  fs::remove_all(folder(run->first).path, kept);
  if (kept) spdlog::warn("console: cannot remove {}: {}", folder(run->first).path.string(), kept.message());
  runs_.erase(run);
}

void Runs::drop_oldest() {
  const auto ended = [](const auto& each) { return over(each.second.kept.run); };
  for (auto count = std::ranges::count_if(runs_, ended); count > static_cast<std::ptrdiff_t>(kept_max); --count)
    drop(std::ranges::find_if(runs_, ended));
}

std::map<int, Runs::Held>::iterator Runs::named(const std::string& id) {
  const auto found = std::ranges::find(runs_, id, [](const auto& each) { return each.second.kept.run.id; });
  if (found == runs_.end()) throw NotFound("run " + id.substr(0, 20) + " not found. Only the newest 40 finished runs are kept");
  return found;
}

Run Runs::shown(const Held& held) const {
  Run run = held.kept.run;
  if (run.state == RunState::running) run.percent = percent_in(end_of_file(RunFolder{directory_ / run.id}.said()));
  return run;
}

std::vector<Run> Runs::all(std::string_view key_prefix) {
  const Lock lock = locked();
  std::vector<Run> all;
  for (auto each = runs_.rbegin(); each != runs_.rend(); ++each)
    if (each->second.kept.key.starts_with(key_prefix)) all.push_back(shown(each->second));
  return all;
}

RunDetail Runs::detail(const std::string& id) {
  const Lock lock = locked();
  const Held& held = named(id)->second;
  const RunFolder room{directory_ / id};
  RunDetail detail{shown(held), held.kept.asked, lines_in(end_of_file(room.said()), lines_shown), {}, {}};
  if (const auto tested = read_if_there(room.inputs() / PreparedRun::tested_file))
    detail.tested = parse_run_input<TestedStrategy>(*tested);
  if (!over(detail.run)) return detail;
  detail.files = files_of(room);
  boost::system::error_code unreadable;
  boost::json::value result = boost::json::parse(text_of_file(room.result(detail.run.kind)), unreadable);
  if (!unreadable) detail.result = std::move(result);
  return detail;
}

void Runs::stop(const std::string& id) {
  const Lock lock = locked();
  Held& held = named(id)->second;
  if (over(held.kept.run)) return;
  held.stops = true;
  if (held.kept.run.state == RunState::running) return;
  held.kept.run.state = RunState::stopped;
  held.kept.run.outcome = "The run was cancelled before it started";
  held.kept.run.ended_at = wall_clock();
  keep(held);
}

void Runs::remove(const std::string& id) {
  const Lock lock = locked();
  const auto run = named(id);
  if (run->second.kept.run.state != RunState::running) return drop(run);
  run->second.stops = run->second.goes = true;
}

std::string Runs::input(const std::string& id, const std::string& name) {
  const Lock lock = locked();
  return read_file(folder(named(id)->first).inputs() / name);
}

std::string Runs::content(const std::string& id, const std::string& name) {
  const Lock lock = locked();
  const RunFolder room{directory_ / named(id)->second.kept.run.id};
  const std::vector<RunFile> files = files_of(room);
  const auto file = std::ranges::find(files, name, &RunFile::name);
  if (file == files.end()) throw NotFound("run " + id + " has no file of that name. Open the run to see its files");
  const fs::path path = room.files() / file->name;
  if (static_cast<std::uintmax_t>(file->bytes) > file_bytes_max)
    throw Refused("the file is too large to download. Copy it from the server: " + path.string());
  return read_file(path);
}

}  // namespace tally
