// Closing (sealing) an accounting period, and the inclusion proofs of its statements.
//
// Every statement file (text, CSV and HTML) is a leaf of the period's Merkle tree. Its salt is derived from a secret that is
// stored in the journal, so it is replicated and backed up with everything else. This leaks nothing, because access to the
// journal already gives access to all statements.
//
// If a split is booked late but before the close, the period shows the old shares at converted prices.
#pragma once

#include "node/views/statements/reports.hpp"

namespace tally {

// Returns the closed periods, oldest first. Reads only the entries that are not cached yet.
std::vector<PeriodClosed> closed_periods(const Journal& journal, Symbol account);

struct CloseOptions {
  std::string note;
  bool allow_stale = false;  // close although a position's mark is older than the account allows
  SealCheck check{};
};

// Computes and seals all statements. The caller sets `key` and `by`, and submits the command. Throws BadRequest if `period` is
// not a month, quarter or year. Throws Denied if it has not ended, does not follow the last closed period, or has a stale mark.
ClosePeriod prepare_close(const ReportSource& source, std::string_view period, const CloseOptions& options = {});

// Returns a warning if the close would skip earlier periods for good, or if a lost node may have sealed this period already.
// Otherwise empty.
std::string closing_warning(const ReportSource& source, std::string_view period);

struct ProofStep {
  std::string side;  // the sibling's side: "left" or "right"
  std::string hash;
};
BOOST_DESCRIBE_STRUCT(ProofStep, (), (side, hash))

struct FileProof {
  StatementFormat format = StatementFormat::text;
  std::string salt;
  std::vector<ProofStep> path;  // from the leaf upwards
};
BOOST_DESCRIBE_STRUCT(FileProof, (), (format, salt, path))

// Its JSON form is the file that verify_statement.py reads. Show it only to its investor and to operators.
struct StatementProof {
  AccountId account;
  InvestorId investor;
  std::string period;
  std::string root;
  std::vector<FileProof> files;
};
BOOST_DESCRIBE_STRUCT(StatementProof, (), (account, investor, period, root, files))

// Both rebuild the tree. They throw NotFound if the period is not closed, and Damaged if the root differs from the journal's.
StatementProof statement_proof(const ReportSource& source, InvestorId investor, std::string_view period);
void for_each_sealed_statement(const ReportSource& source, std::string_view period,
                               const std::function<void(const PeriodStatement&, const StatementProof&)>& visit);

// The standalone Python script that checks a statement file against its proof and the published root.
std::string_view statement_verifier();

}  // namespace tally
