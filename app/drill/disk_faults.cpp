// What disks do: vanish, come back old, flip a bit, fill up, fail, hang.
#include <fcntl.h>
#include <signal.h>
#include <sys/mount.h>
#include <unistd.h>

#include <cerrno>
#include <fstream>

#include "app/drill/fault_lists.hpp"
#include "app/exit_code.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/verify.hpp"

namespace tally::drill {
namespace {

namespace fs = std::filesystem;

constexpr int stop_ms = 10'000;
constexpr int full_ms = 4'000;
constexpr int taken_back_ms = 5'000;
constexpr int transfer_ms = 30'000;

void stop_and_wait(Scene& scene, DrillNode& node, FaultSeen& seen) {
  kill_node(node, seen);
  scene.watch(300);
}

// What a node keeps; its socket, left by a kill, is none of it.
void copy_kept(const DataDirectory& from, const fs::path& to) {
  fs::remove(from.socket());
  fs::copy(from.path, to, fs::copy_options::recursive);
}

// A follower's directory is gone; the person at the laptop takes the lost node out and joins anew.
void wipe(Scene& scene, FaultSeen& seen) {
  DrillNode& node = scene.following();
  const DrillNode& leader = scene.leading();
  seen.what = "the disk of a follower, " + node.name + ", is wiped; the node rejoins with a new id";
  seen.node = node.name;
  kill_node(node, seen);
  seen.at = scene.now();
  fs::remove_all(node.data.path);
  scene.world.ask(leader, {{"op", "cluster_leave"}, {"node", node.name}}, 5);
  scene.watch(1'500);
  scene.world.join(node);
  scene.world.start_node(node);
  seen.healed = scene.now();
  seen.service_from = scene.majority_without_one() ? seen.at : seen.healed;
  scene.watch(3'000);
}

// An old copy of a follower's directory is put back, as a restored backup would be.
void roll_back(Scene& scene, FaultSeen& seen) {
  DrillNode& node = scene.following();
  seen.what = "the disk of a follower, " + node.name + ", is rolled back by a few seconds";
  const fs::path copy = scene.world.directory() / "old-copy";
  const auto has = [&] { return scene.world.sight_of(node).value_or(ShardSight{}).committed; };
  const std::uint64_t before = has();
  node.process->stop(stop_ms);
  copy_kept(node.data, copy);
  scene.world.start_node(node);
  scene.watch(3'000);
  if (has() <= before) seen.missed = node.name + " wrote no entries after the disk was copied";
  kill_node(node, seen);
  seen.at = scene.now();
  fs::remove_all(node.data.path);
  fs::rename(copy, node.data.path);
  scene.world.start_node(node);
  seen.healed = scene.now();
  seen.service_from = scene.majority_without_one() ? seen.at : seen.healed;
  scene.watch(2'000);
}

// The largest file of the log: where a flipped bit most likely hits what was acknowledged.
fs::path largest_file(const fs::path& directory) {
  fs::path largest;
  std::uintmax_t bytes = 0;
  for (const auto& entry : fs::recursive_directory_iterator(directory))
    if (entry.is_regular_file() && entry.file_size() > bytes) bytes = entry.file_size(), largest = entry.path();
  return largest;
}

void flip_bit(const fs::path& file) {
  std::string bytes = read_file(file);
  if (bytes.empty()) throw CommandFailed(exit_failed, file.string() + " is empty, so the drill cannot corrupt it. Run the drill "
                                         "again.");
  bytes[bytes.size() / 2] = static_cast<char>(bytes[bytes.size() / 2] ^ 0x10);
  std::ofstream(file, std::ios::binary | std::ios::trunc) << bytes;
}

void damage(Scene& scene, FaultSeen& seen) {
  DrillNode& node = scene.following();
  seen.node = node.name;
  seen.corrupts = true;
  stop_and_wait(scene, node, seen);
  seen.at = scene.now();
  const fs::path file = largest_file(node.data.journal() / "data");
  flip_bit(file);
  if (verify(node.data.journal()).sound()) seen.missed = "the flipped bit is not in any data used by " + node.name;
  seen.what = "one bit flips in " + file.filename().string() + " of a follower, " + node.name;
  scene.world.start_node(node);
  seen.healed = scene.now();
  seen.service_from = scene.majority_without_one() ? seen.at : seen.healed;
  scene.watch(3'000);
  const std::string log = log_of(scene, node);
  const bool says = log.find("damaged") != std::string::npos || log.find("corrupt") != std::string::npos;
  if (!says && !watch_until(scene, taken_back_ms, [&] { return scene.world.sight_of(node).has_value(); }))
    seen.unmet = node.name + " neither rejoined nor reported a damaged log";
}

// ---- strace stands between a process and its disk ----

std::string strace_missing() {
  static const bool there = ::system("strace -e trace=none true > /dev/null 2>&1") == 0;
  return there ? "" : "strace is not installed or is not permitted to trace processes";
}

// Attached to a node until it is ended or destroyed. What it did to each call stands in a file.
class Injection {
 public:
  Injection(Scene& scene, const DrillNode& node, const std::string& what)
      : calls_(scene.world.directory() / "strace.calls"),
        strace_(
            std::vector<std::string>{"/usr/bin/strace", "-f", "-qq", "-o", calls_.string(), "-p",
                                     std::to_string(node.process->pid()), "-e", "trace=fdatasync,fsync", "-e",
                                     "inject=fdatasync,fsync:" + what},
            scene.world.directory() / "strace.out") {}

  // Says in `seen` where no call was touched.
  void end(FaultSeen& seen) {
    strace_.stop(2'000);
    const std::string calls = fs::exists(calls_) ? read_file(calls_) : "";
    if (calls.find("(INJECTED)") == std::string::npos && calls.find("(DELAYED)") == std::string::npos)
      seen.missed = "no fsync was intercepted: " + seen.node + " did not call it, or strace could not attach";
  }

 private:
  const fs::path calls_;
  ChildProcess strace_;
};

void fail_sync(Scene& scene, FaultSeen& seen) {
  DrillNode& node = scene.leading();
  seen.what = "fsync of the leader, " + node.name + ", fails with EIO";
  seen.node = node.name;
  Injection injection(scene, node, "error=EIO");
  seen.at = scene.now();
  const bool ended = watch_until(scene, 5'000, [&] { return !node.process->running(); });
  injection.end(seen);
  seen.what += ended ? "; it terminated with " + node.process->ended() : "; it kept running";
  if (!ended) seen.unmet = node.name + " kept running after fsync failed";
  node.process->kill();
  scene.watch(1'500);
  seen.healed = scene.now();
  scene.world.start_node(node);
  seen.service_from = scene.majority_without_one() ? seen.at : seen.healed;
}

void hang_disk(Scene& scene, FaultSeen& seen) {
  DrillNode& node = scene.leading();
  seen.what = "every fsync of the leader, " + node.name + ", takes 5 s, for 10 s";
  seen.node = node.name;
  Injection injection(scene, node, "delay_enter=5000000");
  seen.at = scene.now();
  scene.watch(10'000);
  injection.end(seen);
  seen.healed = scene.now();
  if (!node.process->running()) scene.world.start_node(node);
  seen.service_from = scene.majority_without_one() ? seen.at : seen.healed;
}

// ---- a small disk of its own ----

std::string mount_missing() { return ::geteuid() == 0 ? "" : "mounting a small test disk requires root"; }

constexpr const char* small_disk = "size=1g";   // twice what a profile keeps free if it says nothing

class SmallDisk {
 public:
  explicit SmallDisk(const fs::path& at) : at_(at) {
    if (::mount("tally-drill", at.c_str(), "tmpfs", MS_NOSUID | MS_NODEV | MS_NOEXEC, small_disk) != 0)
      throw CommandFailed(exit_failed, "cannot mount a test disk at " + at.string() + ". This drill needs permission to mount "
                          "file systems.");
  }
  ~SmallDisk() { ::umount2(at_.c_str(), MNT_DETACH); }
  SmallDisk(const SmallDisk&) = delete;
  SmallDisk& operator=(const SmallDisk&) = delete;

 private:
  fs::path at_;
};

// Writes until there is no room for one byte more; false where something else ended it.
bool fill(const fs::path& file) {
  const int fd = ::open(file.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
  const std::string zeros(1 << 20, '\0');
  bool full = false;
  for (std::size_t piece = zeros.size(); piece > 0;) {
    if (::write(fd, zeros.data(), piece) > 0) continue;
    full = errno == ENOSPC;
    piece /= 2;
  }
  ::close(fd);
  return full;
}

// Whether the leader gives its accounts to a node that has room, before its own writes fail.
void want_handed_over(Scene& scene, DrillNode& node, FaultSeen& seen) {
  const auto given = [&] {
    const auto leader = scene.world.leader();
    return !node.process->running() || (leader && leader->node != node.name);
  };
  const bool moved = watch_until(scene, full_ms, given);
  if (!node.process->running()) {
    seen.what += "; it terminated with " + node.process->ended();
    seen.unmet = node.name + " terminated on a full disk without transferring leadership";
  } else if (!moved) {
    seen.what += "; it remained the leader";
    seen.unmet = node.name + " remained the leader although its disk was full";
  } else {
    seen.what += "; it transferred leadership";
  }
}

// A node's directory moves to a small disk, which then fills up and is given room again. Its files move back in the end.
void fill_disk(Scene& scene, FaultSeen& seen) {
  DrillNode& node = scene.following();
  seen.what = "the disk of " + node.name + " is full for 4 s while it is the leader";
  seen.node = node.name;
  const fs::path kept = scene.world.directory() / "beside";
  node.process->stop(stop_ms);
  fs::rename(node.data.path, kept);
  fs::create_directory(node.data.path);
  {
    const SmallDisk disk(node.data.path);
    copy_kept({kept}, node.data.path);
    scene.world.start_node(node);
    scene.watch(2'500);
    const auto leads = [&] {  // a transfer fails while the node is still starting or catching up, so it is requested again
      if (const auto leader = scene.world.leader(); leader && leader->node != node.name)
        scene.world.ask(scene.leading(), {{"op", "cluster_transfer"}, {"to", node.name}}, 10);
      scene.watch(1'500);
      return scene.world.leader().value_or(LeaderSeen{}).node == node.name;
    };
    if (!watch_until(scene, transfer_ms, leads)) seen.missed = node.name + " did not become the leader before its disk was full";
    const bool full = fill(node.data.path / "ballast");
    seen.at = scene.now();
    if (!full) seen.missed = "the disk of " + node.name + " could not be filled";
    want_handed_over(scene, node, seen);
    scene.watch(static_cast<int>(std::max<Ms>(0, seen.at + full_ms - scene.now())));
    fs::remove(node.data.path / "ballast");
    seen.healed = scene.now();
    if (!node.process->running()) scene.world.start_node(node);
    scene.watch(2'000);
    node.process->stop(stop_ms);
    fs::remove_all(kept);
    copy_kept(node.data, kept);
  }
  fs::remove(node.data.path);
  fs::rename(kept, node.data.path);
  scene.world.start_node(node);
  seen.service_from = scene.majority_without_one() ? seen.at : scene.now();
}

}  // namespace

void add_disk_faults(std::vector<Fault>& all) {
  all.push_back(
      {"disk-wiped", "a follower loses its disk, rejoins as a learner, and votes after catching up", 3, can_always, wipe});
  all.push_back(
      {"disk-rolled-back", "a follower's disk is rolled back, as if restored from a backup", 3, can_always, roll_back});
  all.push_back({"bit-flipped", "one bit of a follower's log flips while it is down", 2, can_always, damage});
  all.push_back({"sync-fails", "fsync of the leader fails (strace)", 1, strace_missing, fail_sync});
  all.push_back({"disk-hangs", "fsync of the leader takes five seconds (strace)", 3, strace_missing, hang_disk});
  all.push_back({"disk-full", "the leader's disk is full for four seconds", 3, mount_missing, fill_disk});
}

}  // namespace tally::drill
