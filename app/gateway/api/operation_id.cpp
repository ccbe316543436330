// Derives an endpoint's OpenAPI operationId from its method and path.
#include "app/gateway/api/operation_id.hpp"

#include <algorithm>
#include <cctype>
#include <map>

namespace tally {
namespace {

// Explicit operation ids for endpoints whose path would give a poor name. "~" abbreviates /v1/accounts/{account}.
const std::map<std::string, const char*>& chosen_operation_ids() {
  static const std::map<std::string, const char*> ids = {
      {"GET ~", "getAccount"},
      {"GET ~/alerts/open", "listOpenAlerts"},
      {"GET ~/actors/{kind}/{key}", "getActor"},
      {"GET ~/actors/{kind}/{key}/history", "listActorHistory"},
      {"GET ~/charts/equity", "getEquityChart"},
      {"GET ~/charts/prices/{product}", "getPriceChart"},
      {"GET ~/fees/balances", "listFeeBalances"},
      {"GET ~/fees/terms", "listFeeTerms"},
      {"GET ~/gains/{period}/{file}", "downloadGains"},
      {"GET ~/intents/{subscription}/{number}", "getIntent"},
      {"GET ~/investors/{investor}/charts/equity", "getInvestorEquityChart"},
      {"GET ~/investors/{investor}/gains/{period}/{file}", "downloadInvestorGains"},
      {"GET ~/investors/{investor}/statements/{period}/{file}", "downloadInvestorStatement"},
      {"GET ~/reversible", "listReversibleBookings"},
      {"GET ~/time", "getAccountTime"},
      {"GET ~/trades/open", "listOpenTrades"},
      {"GET ~/transfers/policy", "getTransferPolicy"},
      {"POST ~/backups", "startBackup"},
      {"POST ~/backups/encryption", "encryptBackups"},
      {"POST ~/backups/key", "createRecoveryKey"},
      {"POST ~/actors/{kind}/{key}/crash", "crashActor"},
      {"POST ~/broker/confirmation", "confirmBroker"},
      {"POST ~/broker/mode", "setBrokerMode"},
      {"POST ~/broker/resolutions", "resolveOrder"},
      {"POST ~/commands", "submitCommand"},
      {"POST ~/config", "changeConfig"},
      {"POST ~/deposits", "announceDeposit"},
      {"POST ~/deployments", "deployStrategy"},
      {"POST ~/drafts/backtest", "backtestDraft"},
      {"POST ~/drafts/check", "checkDraft"},
      {"POST ~/drifts/preview", "previewDriftAssignment"},
      {"POST ~/facts", "bookFact"},
      {"POST ~/facts/preview", "previewFact"},
      {"POST ~/flatten", "flattenPositions"},
      {"POST ~/investors", "addInvestor"},
      {"POST ~/investors/preview", "previewInvestor"},
      {"POST ~/lost-fills", "assignLostFills"},
      {"POST ~/lost-fills/preview", "previewLostFills"},
      {"POST ~/models/{model}", "switchModel"},
      {"POST ~/notifier", "setUpNotifier"},
      {"POST ~/notifier/test", "testNotifier"},
      {"POST ~/payment-instructions", "changePaymentInstructions"},
      {"POST ~/periods", "closePeriod"},
      {"POST ~/periods/preview", "previewClosing"},
      {"POST ~/plans", "setPlan"},
      {"POST ~/plans/backtest", "backtestPlan"},
      {"POST ~/plans/table", "readPlanTable"},
      {"POST ~/playback", "playPrices"},
      {"POST ~/guarantor", "changeGuarantor"},
      {"POST ~/shared-shortfall", "changeSharedShortfall"},
      {"POST ~/products", "addProduct"},
      {"POST ~/products/{product}/prices", "uploadPrices"},
      {"POST ~/rearm", "rearmTrading"},
      {"POST ~/rebalances/preview", "previewRebalance"},
      {"POST ~/reconciliations", "reconcile"},
      {"POST ~/reversals", "reverseBooking"},
      {"POST ~/reversals/preview", "previewReversal"},
      {"POST ~/signals", "sendSignal"},
      {"POST ~/stop", "stopTrading"},
      {"POST ~/strategies", "reloadStrategies"},
      {"POST ~/strategies/{strategy}", "switchStrategy"},
      {"POST ~/subscriptions/{subscription}/close", "closePosition"},
      {"POST ~/withdrawals", "withdrawFunds"},
      {"GET /v1/audit", "listAuditEvents"},
      {"POST /v1/cluster/leader", "transferLeadership"},
      {"POST /v1/commands", "submitAccountCommand"},
      {"POST /v1/first", "createFirstOperator"},
      {"POST /v1/hooks/{account}", "sendWebhookSignal"},
      {"POST /v1/login", "logIn"},
      {"POST /v1/logout", "logOut"},
      {"GET /v1/me", "getCurrentUser"},
      {"POST /v1/password", "changePassword"},
      {"GET /v1/people", "listUsers"},
      {"POST /v1/people", "addUser"},
      {"DELETE /v1/people/{name}", "removeUser"},
      {"POST /v1/people/{name}/account", "assignUserAccount"},
      {"POST /v1/people/{name}/invitation", "inviteUser"},
      {"POST /v1/people/{name}/reset", "resetUser"},
      {"POST /v1/people/{name}/role", "changeUserRole"},
      {"POST /v1/link", "checkLink"},
      {"POST /v1/link/password", "setPasswordWithLink"},
      {"POST /v1/second-factor", "enableSecondFactor"},
      {"POST /v1/second-factor/key", "createSecondFactorKey"},
      {"POST /v1/second-factor/removal", "disableSecondFactor"},
      {"POST /v1/user-requests/{id}/approval", "approveUserRequest"},
      {"DELETE /v1/user-requests/{id}", "rejectUserRequest"},
      {"POST ~/login-policy", "setLoginPolicy"},
      {"POST /v1/people/{name}/tokens", "createToken"},
      {"DELETE /v1/people/{name}/tokens/{id}", "revokeToken"},
      {"POST /v1/runs", "startRun"},
      {"GET /v1/runs/choices", "getRunChoices"},
      {"GET /v1/runs/{id}", "getRun"},
      {"DELETE /v1/runs/{id}", "deleteRun"},
      {"GET /v1/runs/{id}/files/{name}", "downloadRunFile"},
      {"POST /v1/runs/{id}/stop", "stopRun"},
      {"GET /v1/verify_statement.py", "downloadStatementVerifier"},
  };
  return ids;
}

std::string pascal_case(std::string_view segment) {
  std::string words;
  bool starts_word = true;
  for (const unsigned char c : segment) {
    const bool in_word = std::isalnum(c) != 0;
    if (in_word) words += static_cast<char>(starts_word ? std::toupper(c) : c);
    starts_word = !in_word;
  }
  return words;
}

}  // namespace

std::string operation_id(const std::string& verb, std::string_view path, bool list) {
  constexpr std::string_view account = "/v1/accounts/{account}", version = "/v1";
  const bool is_account_path = path.starts_with(account);
  std::string_view rest = path.substr(is_account_path ? account.size() : version.size());
  const auto chosen = chosen_operation_ids().find(verb + (is_account_path ? " ~" : " /v1") + std::string(rest));
  if (chosen != chosen_operation_ids().end()) return chosen->second;
  std::string id = list ? "list" : verb == "GET" ? "get" : verb == "POST" ? "post" : "delete", previous_word;
  while (!rest.empty()) {
    const std::string_view segment = rest.substr(0, rest.find('/', 1));
    rest.remove_prefix(segment.size());
    const std::string word = pascal_case(segment);
    if (!segment.starts_with("/{"))
      id += word;
    else if (previous_word.starts_with(word.substr(0, word.size() - 1)))  // singular: "entries/{entry}" becomes "Entry"
      id.replace(id.size() - previous_word.size(), previous_word.size(), word);
    else
      id.append("By").append(word);
    previous_word = word;
  }
  return id;
}

}  // namespace tally
