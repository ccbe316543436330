// The tape of a venue process, asked for over a visitor's connection of its own.
//
// Laws
//  - Entries do not change within a generation. A new connection requests the last entry that was read. If the venue has another
//    one there, or if its journal has become shorter, a new generation begins.
//  - At most `answer_seconds` pass in a read; a connection that was closed meanwhile is made anew once.
#pragma once

#include <atomic>

#include "node/core/control/line_socket.hpp"
#include "node/venue/bar_tape.hpp"
#include "node/venue/venue_queries.hpp"

namespace tally {

class RemoteBarTape final : public BarTape {
 public:
  static constexpr int answer_seconds = 5;
  static constexpr std::chrono::seconds facts_timeout{10};

  RemoteBarTape(std::string address, Symbol venue) : address_(std::move(address)), venue_(venue), queries_(address_) {}
  ~RemoteBarTape() override { stop(); }

  Symbol shard() const override { return venue_; }
  std::optional<Offset> end() override;
  Piece read(Offset from) override;
  void stop() override;
  std::uint64_t generation() const override { return generation_; }
  BarProgress progress() const override;
  HistoryReply history(const BarQuery& query) override { return queries_.history(query); }

  // The venue has told of its journal up to here. What a node reads ends there, so that no bar is judged before the node has its
  // price.
  void told(Offset end);
  // A new session began, and the venue's journal ends here.
  void welcomed(Offset end);
  void take_progress(BarProgress progress);
  // The account may have missed a split. The phase is `awaiting_facts` until it has recorded a state report of the venue that
  // comes after offset `end`, or for facts_timeout.
  void await_facts(Offset end);
  bool awaits_state(Offset report) const;
  void state_recorded();
  // Asks the venue for its end, for readers that no session tells. Throws TapeUnavailable.
  void ask_end();

 private:
  struct Answer;

  void connect();
  Answer ask(const std::string& line);
  Answer ask_again(const std::string& line);
  void check_last();
  void take_end(Offset end);

  const std::string address_;
  const Symbol venue_;
  std::atomic<std::int64_t> end_{-1};   // -1: not known
  std::atomic<std::uint64_t> generation_{0};
  std::atomic<bool> unverifiable_{false};  // something was read, but no entry by which to recognize the journal
  VenueQueries queries_;
  mutable std::mutex progress_mutex_;   // over the next three
  BarProgress progress_;
  std::optional<Offset> facts_after_;
  std::chrono::steady_clock::time_point facts_deadline_;
  std::mutex reading_;                  // one reader at a time; over what follows
  EntryPtr last_;                       // that was read
  std::uint64_t last_generation_ = 0;   // in which it was read
  std::mutex socket_mutex_;             // over the socket's being there, for stop()
  LineSocket socket_;
  bool connected_ = false;
  bool stopped_ = false;
};

}  // namespace tally
