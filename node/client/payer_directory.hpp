// The investors behind the names in a bank's export. A name that is merely similar to an investor's never matches.
#pragma once

#include "files/lots/deposit_file.hpp"
#include "node/account/access/node_access.hpp"
#include "node/client/investor_ids.hpp"

namespace tally {

struct PayerAnswer {
  std::string payer;
  std::optional<InvestorId> investor{};  // none: not a member
};
BOOST_DESCRIBE_STRUCT(PayerAnswer, (), (payer, investor))

class PayerDirectory {
 public:
  PayerDirectory(const TreasuryState& treasury, const AccountBooks& books);

  // Applies an answer that is not recorded yet. Throws Denied if there is no such investor.
  void assume(const PayerAnswer& answer);

  // An answer outranks the names, until a newer investor has the payer's name.
  PayerMatch find(const std::string& payer) const;
  bool has_answer(const std::string& payer) const;
  Time answered_at(const std::string& payer) const;  // the last time, or zero
  // Everyone to whom an earlier table may have credited this payer's money.
  std::set<InvestorId> ever_credited(const std::string& payer) const;
  std::vector<PayerAnswer> answers() const;
  const InvestorDirectory& investors() const { return investors_; }

 private:
  struct Answered {
    std::optional<PayerAnswer> answer{};  // none if it was forgotten
    Offset entry = 0;
    Time at{};
    std::set<InvestorId> investors{};  // of all answers so far
  };
  struct Bearer {
    InvestorId investor;
    std::string spelling;  // the id or the display name
    std::set<std::string> titles;
    Offset since = 0;
  };

  void add_spelling(InvestorId investor, const std::string& spelling, Offset since);
  std::map<InvestorId, Offset> fitting(const std::string& payer) const;  // each with the entry from which the name fits

  InvestorDirectory investors_;
  std::multimap<std::string, Bearer> bearers_;  // by the sorted words of the name
  std::map<std::string, Answered> answers_;
};

// Records each answer under a key that follows from `key`. Throws as require_booked().
void remember_payers(NodeAccess& node, const std::vector<PayerAnswer>& answers, const IdempotencyKey& key, OperatorId by,
                     const std::string& producer);

}  // namespace tally
