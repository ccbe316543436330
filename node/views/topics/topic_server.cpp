#include "node/views/topics/topic_server.hpp"

#include <fcntl.h>
#include <poll.h>
#include <spdlog/spdlog.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <unistd.h>

#include <boost/json.hpp>

#include "files/wall_time.hpp"
#include "messages/json_text.hpp"
#include "node/core/failure.hpp"
#include "node/core/request_fields.hpp"

namespace tally {
namespace {

namespace json = boost::json;

constexpr int look_again_ms = 25;                            // for what was committed meanwhile
constexpr auto patience_for_a_request = std::chrono::seconds(10);
constexpr std::size_t places_max = 64;

bool same_user(int fd) {
  ucred peer{};
  socklen_t size = sizeof peer;
  return ::getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0 && (peer.uid == ::geteuid() || peer.uid == 0);
}

std::string line_of(const std::exception& error) { return json::serialize(failure_json(error)) + '\n'; }

}  // namespace

struct TopicServer::Follower {
  LineSocket socket;
  Clock::time_point came;
  std::string heard;                    // of a line that is not whole
  std::string last_words;               // instead of a stream
  std::unique_ptr<TopicStream> stream;
  bool gone = false;
};

TopicServer::TopicServer(const std::filesystem::path& socket, const Journal& journal, CursorKeeper& cursors,
                         TopicStreamSettings settings)
    : path_(socket),
      journal_(journal),
      cursors_(cursors),
      settings_(settings),
      listener_(LineSocket::listen(socket)),
      wake_(::eventfd(0, EFD_CLOEXEC)) {
  ::fcntl(listener_.fd(), F_SETFL, O_NONBLOCK);
  thread_ = std::thread([this] { serve(); });
}

TopicServer::~TopicServer() {
  ::unlink(path_.c_str());
  stopping_ = true;
  const std::uint64_t one = 1;
  [[maybe_unused]] const auto written = ::write(wake_.fd(), &one, sizeof one);
  thread_.join();
}

void TopicServer::serve() {
  bool more = false;
  while (!stopping_) {
    std::vector<pollfd> ready{{wake_.fd(), POLLIN, 0}, {listener_.fd(), POLLIN, 0}};
    for (const Follower& follower : followers_) {
      const bool waits = !follower.last_words.empty() || (follower.stream && !follower.stream->waiting().empty());
      ready.push_back({follower.socket.fd(), static_cast<short>(waits ? POLLIN | POLLOUT : POLLIN), 0});
    }
    ::poll(ready.data(), ready.size(), more ? 0 : followers_.empty() ? -1 : look_again_ms);
    const auto now = Clock::now();
    std::size_t at = 2;
    more = false;
    for (Follower& follower : followers_) {
      const short events = ready[at++].revents;
      try {
        if (events & (POLLIN | POLLHUP | POLLERR)) hear(follower, now);
        if (!follower.gone) more |= give(follower, now);
      } catch (const std::exception& error) {   // the others follow on
        spdlog::error("topics: disconnected a consumer: {}", error.what());
        follower.gone = true;
      }
    }
    followers_.remove_if([](const Follower& follower) { return follower.gone; });
    if (ready[1].revents & POLLIN) admit(now);
  }
}

void TopicServer::admit(Clock::time_point now) {
  const int fd = ::accept4(listener_.fd(), nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK);
  if (fd < 0) {
    if (errno == EMFILE || errno == ENFILE) std::this_thread::sleep_for(std::chrono::milliseconds(10));   // it stays ready
    return;
  }
  Follower& follower = followers_.emplace_back();
  follower.socket = LineSocket(fd);
  follower.came = now;
  if (!same_user(fd))
    follower.last_words = line_of(Failure("this node is run by another user. Run the command as that user"));
  else if (followers_.size() > followers_max)
    follower.last_words = line_of(TryAgain("BUSY: too many topic consumers are connected. Try again"));
  if (followers_.size() > 2 * followers_max) follower.gone = true;   // too many to be told
}

void TopicServer::hear(Follower& follower, Clock::time_point now) {
  char piece[4'096];
  const ssize_t count = ::recv(follower.socket.fd(), piece, sizeof piece, 0);
  if (count < 0 && (errno == EAGAIN || errno == EINTR)) return;
  if (count <= 0) {
    follower.gone = true;
    return;
  }
  follower.heard.append(piece, static_cast<std::size_t>(count));
  for (std::size_t end; (end = follower.heard.find('\n')) != std::string::npos;) {
    const std::string line = follower.heard.substr(0, end);
    follower.heard.erase(0, end + 1);
    if (!follower.last_words.empty()) continue;
    try {
      take_line(follower, line, now);
    } catch (const std::exception& error) {
      follower.last_words = line_of(error);
    }
  }
  if (follower.heard.size() > request_max) follower.gone = true;
}

void TopicServer::take_line(Follower& follower, const std::string& line, Clock::time_point now) {
  const json::value parsed = parse_json_text(line);
  const json::object& said = parsed.as_object();
  if (const json::value* ack = said.if_contains("ack")) {
    const json::object& row = ack->as_object();
    const std::string shard = text_at(row, "shard");
    const Offset offset = number_at(row, "offset");
    if (const std::uint64_t mark = entry_mark(journal_, Symbol(shard), offset))
      cursors_.acknowledge(text_at(row, "name"), shard, number_at(row, "epoch"), offset, mark, wall_time());
    return;
  }
  if (follower.stream) throw BadRequest("this connection is already following topics. Open another connection to follow more");
  std::vector<TopicPlace> places;
  for (const json::value& value : said.at("places").as_array()) {
    const json::object& place = value.as_object();
    places.push_back({Symbol(text_at(place, "shard")), number_at(place, "offset"), number_at(place, "mark")});
  }
  if (places.empty() || places.size() > places_max) throw BadRequest("specify between 1 and 64 shards (journals of accounts or "
      "venues) to follow");
  follower.stream = std::make_unique<TopicStream>(topic_filter_of(text_at(said, "topics")), std::move(places),
                                                  said.at("until_end").as_bool(), settings_, now);
}

bool TopicServer::give(Follower& follower, Clock::time_point now) {
  bool more = false;
  if (follower.stream && follower.last_words.empty()) {
    try {
      more = follower.stream->fill(journal_, now);
    } catch (const std::exception& error) {
      spdlog::error("topics: {}", error.what());
      follower.last_words = line_of(Failure(error.what()));
    }
  }
  const bool streams = follower.stream && follower.last_words.empty();
  const std::string_view waiting = streams ? follower.stream->waiting() : follower.last_words;
  if (!waiting.empty()) {
    const ssize_t count = ::send(follower.socket.fd(), waiting.data(), waiting.size(), MSG_NOSIGNAL);
    if (count < 0 && errno != EAGAIN && errno != EINTR) follower.gone = true;
    if (count > 0 && streams) follower.stream->took(static_cast<std::size_t>(count), now);
    if (!streams) follower.gone = true;   // a line that the socket takes as a whole, or nobody reads
    more &= count > 0;
  }
  if (streams && follower.stream->over(now)) {
    if (follower.stream->cut_off()) spdlog::warn("topics: disconnected a consumer that stopped reading");
    follower.gone = true;
  }
  if (!follower.stream && now - follower.came > patience_for_a_request) follower.gone = true;
  return more;
}

}  // namespace tally
