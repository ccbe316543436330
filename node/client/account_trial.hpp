// An in-memory copy of an account for dry runs, such as previews of corporate actions and reversals. Nothing is recorded.
#pragma once

#include "node/account/access/node_access.hpp"
#include "node/account/admission/admit.hpp"
#include "node/core/market_view.hpp"
#include "node/core/phrase.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {

class AccountDryRun {
 public:
  explicit AccountDryRun(const Where& where) : AccountDryRun(open_journal(where), where) {}
  AccountDryRun(OpenedJournal opened, const Where& where);

  // Each command sees the result of the earlier ones. The notes in the result warn about implausible values.
  CommandAnswer run(Message command);

  // It includes the commands that were run, and is valid until the next one.
  AdmissionContext context();

  ShardReading& reading() { return reading_; }
  const Journal& journal() const { return *opened_.journal; }
  Symbol account() const { return opened_.account; }
  std::vector<MarkCaptured> marks() const { return market_.marks(); }
  Time now() const { return now_; }

 private:
  OpenedJournal opened_;
  ShardReading reading_;
  Offset end_;
  MarketView market_;
  Time now_;
  std::vector<Entry> unrecorded_;
};

struct BookingPreview {
  std::vector<std::string> lines{};      // the result, as the command would report it
  std::vector<std::string> questions{};  // warnings about likely typing errors
  std::vector<Phrase> phrases{};         // `lines` in both forms
};
BOOST_DESCRIBE_STRUCT(BookingPreview, (), (lines, questions))

// Throws Denied if the account would deny the command.
BookingPreview preview_booking(const Where& where, const Message& command);

}  // namespace tally
