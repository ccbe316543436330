// Closes (seals) an accounting period. Every statement file becomes a salted leaf of a Merkle tree whose root is published, so
// that each investor can prove that their statement has not changed. A layout is a version of the statement format.
#include "node/views/statements/closing.hpp"

#include <sys/random.h>

#include <bit>

#include "actors/treasury/periods/seal_check.hpp"
#include "actors/treasury/treasury.hpp"
#include "messages/hex.hpp"
#include "node/core/failure.hpp"
#include "node/account/admission/position_trail.hpp"
#include "node/core/shard_names.hpp"
#include "node/storage/cached_fold.hpp"
#include "node/storage/closing_marks.hpp"
#include "node/views/statements/merkle_tree.hpp"
#include "node/views/statements/period_ledger.hpp"
#include "node/storage/shard_reading.hpp"
#include "node/views/accounting_rows.hpp"

namespace tally {
namespace {

constexpr StatementFormat sealed_formats[] = {StatementFormat::text, StatementFormat::csv, StatementFormat::html};
constexpr std::size_t sealed_leaves_min = 64;  // hides the number of investors in a small account

constexpr std::string_view verifier_script = R"(#!/usr/bin/env python3
"""Checks a statement file against the root hash that was published for its period.

Usage: verify_statement.py STATEMENT PROOF.json ROOT
Take ROOT from the message that all investors received, not from the proof.
"""
import hashlib
import json
import sys

if len(sys.argv) != 4:
    sys.exit(__doc__)
try:
    with open(sys.argv[1], "rb") as statement, open(sys.argv[2], "rb") as proof_file:
        body, proof = statement.read(), json.load(proof_file)
    for file in proof["files"]:
        node = hashlib.sha256(b"\x00" + bytes.fromhex(file["salt"]) + body).digest()
        for step in file["path"]:
            other = bytes.fromhex(step["hash"])
            node = hashlib.sha256(b"\x01" + (other + node if step["side"] == "left" else node + other)).digest()
        if node.hex() == sys.argv[3].lower():
            print("OK: this file was sealed under that root and has not changed.")
            sys.exit(0)
except (OSError, ValueError, KeyError, TypeError) as error:
    sys.exit(f"FAILED: cannot read the files ({error}). Give the statement first, and then its .proof.json.")
sys.exit("FAILED: this file was not sealed under that root.")
)";

std::string fresh_period_secret() {
  Digest secret;
  if (getrandom(secret.data(), secret.size(), 0) != static_cast<ssize_t>(secret.size()))
    throw Failure("cannot get random bytes from the kernel. Check that the getrandom system call is allowed");
  return to_hex(secret);
}

// The secret comes last, to prevent a length-extension attack from deriving one salt from another.
Digest derived_salt(const std::string& secret, std::string_view purpose, std::string_view owner) {
  const std::string text = std::string(purpose) + '\n' + std::string(owner) + '\n' + secret;
  return sha256(std::as_bytes(std::span(text)));
}

Digest file_salt(const std::string& secret, InvestorId investor, StatementFormat format) {
  return derived_salt(secret, shape::enumerator_name(format), investor.text());
}

// The Merkle tree of all statement files of a period.
class SealedStatements {
 public:
  SealedStatements(const PeriodLedger& ledger, std::string secret) : secret_(std::move(secret)), tree_(hash_files(ledger)) {}

  std::string root() const { return to_hex(tree_.root()); }

  StatementProof proof(const PeriodStatement& statement) const {
    StatementProof proof{statement.account, statement.investor, statement.period, root(), {}};
    for (const StatementFormat format : sealed_formats) {
      FileProof file{format, to_hex(file_salt(secret_, statement.investor, format)), {}};
      for (const MerkleTree::Neighbour& step : tree_.path(leaves_.at({statement.investor, format})))
        file.path.push_back({step.left ? "left" : "right", to_hex(step.hash)});
      proof.files.push_back(std::move(file));
    }
    return proof;
  }

 private:
  std::vector<Digest> hash_files(const PeriodLedger& ledger) {
    std::vector<Digest> leaves;
    for (const InvestorId investor : ledger.investors()) {
      const PeriodStatement statement = ledger.statement(investor);
      for (const StatementFormat format : sealed_formats) {
        leaves.push_back(merkle_leaf(file_salt(secret_, investor, format), statement_file(statement, format)));
        leaves_[{investor, format}] = leaves.back();
      }
    }
    const std::size_t count = std::bit_ceil(std::max(leaves.size(), sealed_leaves_min));
    while (leaves.size() < count)
      leaves.push_back(merkle_leaf(derived_salt(secret_, "padding", std::to_string(leaves.size())), ""));
    return leaves;
  }

  std::string secret_;
  std::map<std::pair<InvestorId, StatementFormat>, Digest> leaves_;
  MerkleTree tree_;
};

// Calls use(ledger, sealed) after the tree has been rebuilt and checked.
template <class Use>
void with_sealed_period(const ReportSource& source, std::string_view period, Use use) {
  const AccountBooks latest_books = account_books(*source.journal, source.account, {});
  const ClosedPeriod* closed = find_closed(latest_books, resolve_period(latest_books, period).label);
  if (!closed)
    throw NotFound("the period " + std::string(period) +
                   " is not closed, so it has no proofs. `tally period list` shows the closed ones");
  const PeriodLedger ledger(source, latest_books, {period});
  const SealedStatements sealed(ledger, close_command_of(source, *closed).secret);
  if (sealed.root() != closed->closed.seal.root)
    throw Damaged("the statements of " + std::string(period) + " do not match their published root. Run `tally journal verify`");
  use(ledger, sealed);
}

void require_next_period(const AccountBooks& latest_books, const ReportPeriod& period) {
  if (!period.closable) throw BadRequest("only a month, a quarter or a year can be closed, such as 2026-03, 2026-Q1 or 2026");
  if (latest_books.periods.empty()) return;
  const PeriodSeal& last = latest_books.periods.back().closed.seal;
  if (period.from == last.to) return;
  const std::string next = account_zone(latest_books).date(last.to.ns + 2 * ns_per_day).substr(0, 7);
  throw Denied("cannot close " + period.label + ": the account is closed through " + last.period + ". Close " + next + " next");
}

// Checks the age of prices and not whether the period is over, because an idle account's records may stop early. The treasury
// checks the time.
void require_current_prices(const AccountBooks& latest_books, const PeriodLedger& ledger) {
  const PeriodSeal& seal = ledger.seal();
  const auto oldest = ledger.oldest_price();
  if (!oldest || seal.to - oldest->second <= latest_books.account.mark_age_ms_max * ns_per_ms) return;
  const Zone zone(seal.time_zone);
  if (ledger.data_end() < seal.to)
    throw Denied("cannot close " + seal.period + ": it has not ended. The account's records end on " +
                 zone.date(ledger.data_end().ns));
  throw Denied("cannot close " + seal.period + ": the last price of " + oldest->first + " in the period is from " +
               zone.date(oldest->second.ns) + ". Pass --allow-stale to value the position at that price");
}

// After an outage, the last days' bars may still be on their way from the broker.
void require_closing_marks(const ReportSource& source, const PeriodLedger& ledger) {
  const auto oldest = ledger.oldest_price();
  if (!oldest || oldest->second >= ledger.seal().to || std::ranges::any_of(source.journal->shards(), is_venue_shard)) return;
  Time recorded;
  for_each_closing_marks(*source.journal, source.account, 0,
                         [&](const ClosingMarksRecorded& close) { recorded = std::max(recorded, close.day_end); });
  if (recorded != Time{} && recorded < ledger.seal().to)
    throw Denied("cannot close " + ledger.seal().period +
                 ": the closing marks of its last day are not recorded yet. Retry when the period has ended and "
                 "the node has caught up (see `tally status`), or pass --allow-stale");
}

// Chooses the prices for a seal, which must be the same on every node. Each node's broker process may have different bars, so the
// journal's closing marks are preferred.
ReportSource source_for_seal(ReportSource source, const AccountBooks& latest_books, std::string_view period, bool unreachable) {
  if (std::ranges::any_of(source.journal->shards(), is_venue_shard)) return source;
  if (for_each_closing_marks(*source.journal, source.account, 0, [](const ClosingMarksRecorded&) {}) > 0 ||
      (unreachable && source.venue_down))
    source.bars = nullptr;
  else if (source.venue_down && !latest_books.marks.empty())
    throw Refused("cannot close " + std::string(period) +
                  ": its prices are stored at the venue, which is not reachable. Start the venue, then try again");
  return source;
}

bool was_restored_after(const ReportSource& source, Time time) {
  bool found = false;
  const auto begins_restore = [](const Event& event) { return std::holds_alternative<RestoreBegan>(event.body); };
  for_each_entry_backwards(*source.journal, source.account, source.journal->committed(source.account), [&](const Entry& entry) {
    found = entry.at >= time && std::ranges::any_of(entry.events, begins_restore);
    return entry.at >= time && !found;
  });
  return found;
}

}  // namespace

std::vector<PeriodClosed> closed_periods(const Journal& journal, Symbol account) {
  return closed_periods(account_books(journal, account, {}));
}

ClosePeriod prepare_close(const ReportSource& source, std::string_view period, const CloseOptions& options) {
  const AccountBooks latest_books = account_books(*source.journal, source.account, {});
  require_next_period(latest_books, resolve_period(latest_books, period));
  const ReportSource sealed = source_for_seal(source, latest_books, period, options.check.unreachable);
  const std::string remark = seal_remark(ShardReading(*source.journal, source.account).state<Treasury>(source.account),
                                         options.check, resolve_period(latest_books, period).to);
  const std::string note = options.note + (options.note.empty() || remark.empty() ? "" : " ") + remark;
  const PeriodLedger ledger(sealed, latest_books, {period, LedgerPurpose::closing, std::nullopt, note, statement_layout});
  if (!options.allow_stale) {
    require_current_prices(latest_books, ledger);
    require_closing_marks(source, ledger);
  }
  if (ledger.used_bars().size() > valuation_prices_max)
    throw Denied("cannot close " + std::string(period) + ": its valuation needs more than " +
                 std::to_string(valuation_prices_max) + " prices. Keep fewer products in one account");
  ClosePeriod command{{}, {}, ledger.seal(), latest_books.offset, fresh_period_secret(), ledger.used_bars()};
  if (options.check != SealCheck{}) command.check = options.check;
  command.seal.root = SealedStatements(ledger, command.secret).root();
  return command;
}

std::string closing_warning(const ReportSource& source, std::string_view period) {
  const AccountBooks latest_books = account_books(*source.journal, source.account, {});
  const auto resolved = resolve_period(latest_books, period);
  std::string warning;
  if (was_restored_after(source, resolved.to))
    warning = "these books were completed after " + std::string(period) +
              " had ended, as after a restore. The payments and fills that you recorded then appear only in a later period. So "
              "these statements may differ from those that you have sent, and get another root hash. Investors should keep any "
              "statement of the lost node";
  if (!latest_books.periods.empty() || resolved.from <= latest_books.started_at) return warning;
  const Zone zone = account_zone(latest_books);
  const std::string first = zone.date(latest_books.started_at.ns).substr(0, 7),
                    last = zone.date(resolved.from.ns - 1).substr(0, 7);
  return "earlier months are still open (" + (first == last ? first : first + " to " + last) + "). They cannot be closed after " +
         std::string(period) + ", so their statements stay provisional" + (warning.empty() ? "" : ". Also, " + warning);
}

StatementProof statement_proof(const ReportSource& source, InvestorId investor, std::string_view period) {
  StatementProof proof;
  with_sealed_period(source, period, [&](const PeriodLedger& ledger, const SealedStatements& sealed) {
    proof = sealed.proof(ledger.statement(investor));
  });
  return proof;
}

void for_each_sealed_statement(const ReportSource& source, std::string_view period,
                               const std::function<void(const PeriodStatement&, const StatementProof&)>& visit) {
  with_sealed_period(source, period, [&](const PeriodLedger& ledger, const SealedStatements& sealed) {
    for (const InvestorId investor : ledger.investors()) {
      const PeriodStatement statement = ledger.statement(investor);
      visit(statement, sealed.proof(statement));
    }
  });
}

std::string_view statement_verifier() { return verifier_script; }

}  // namespace tally
