// The steps of a transfer, shared by the decisions on commands (transfers.cpp) and on requests for approval (requests.cpp).
#pragma once

#include "actors/transfers/transfers.hpp"
#include "messages/codes.hpp"

namespace tally {

// Writes the events of one decision.
class TransferSteps {
 public:
  TransferSteps(const TransfersState& state, const Moment& moment, Out<Transfers::Events>& out)
      : state_(state), moment_(moment), out_(out), step_(state.steps), automatic_(state.automatic) {}

  // Sets the command that causes the next step. Returns false if the command is a retry, or is denied because it reuses a key or
  // names no operator.
  bool begin(InvestorId scope, const IdempotencyKey& key, OperatorId by, const std::string& content, bool needs_operator = true);
  void deny(Code rule, std::string reason);
  // Denies the command and returns false if the account or the investor has too many open transfers.
  bool has_room(InvestorId investor);

  Transfer create(TransferKind kind, InvestorId investor, bool is_automatic = false);
  void record(const Transfer& transfer);
  void close(Transfer transfer, TransferStatus status, std::string note);
  // Records the transfer as requested if it needs approval. Otherwise releases it at once.
  void submit(Transfer transfer);
  // Records the transfer as approved, and passes its command to the entity that executes it.
  void release(Transfer transfer);
  void alert(Code rule, Severity severity, const Transfer& transfer, const std::string& text);

 private:
  const TransfersState& state_;
  const Moment& moment_;
  Out<Transfers::Events>& out_;
  std::uint64_t step_;
  std::uint64_t automatic_;
  IdempotencyKey key_;
  OperatorId by_;
  std::uint64_t digest_ = 0;
};

std::string policy_text(const TransferPolicy& policy);

}  // namespace tally
