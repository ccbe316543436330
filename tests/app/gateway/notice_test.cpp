// What a person reads of a result, a refusal or a task.
#include "app/gateway/wire/notice.hpp"

#include "node/core/health.hpp"
#include "node/core/remedies.hpp"
#include "tests/app/gateway/plan_club.hpp"
#include "tests/support/terminal_text.hpp"

using namespace tally;

namespace {

NoticeWriter writer_for(Role role, const char* of = "") {
  auto names = std::make_shared<DisplayNames>();
  names->investors = {{"fay", {"Fay Lindqvist", InvestorId("fay")}}, {"will", {"Will Ode", InvestorId("will")}}};
  names->subscriptions = {{"fay-hold-SPY", {"Fay Lindqvist's SPY", InvestorId("fay")}}};
  return {names, {"reader", role, of, {}, ""}};
}

void check_plain(const std::string& text) {
  CAPTURE(text);
  CHECK(terminal_text_in(text).empty());
  CHECK(text.find("fay-hold") == std::string::npos);
}

void check_plain(const Notice& notice) {
  CHECK_FALSE(notice.summary.empty());
  check_plain(notice.summary);
  static const std::regex sentence_end(R"([.?!]( |$))");
  CHECK(std::distance(std::sregex_iterator(notice.summary.begin(), notice.summary.end(), sentence_end), {}) <= 2);
  for (const auto* lines : {&notice.warnings, &notice.details})
    for (const std::string& line : *lines) check_plain(line);
}

Notice notice_in(const HttpReply& reply) {
  const boost::json::value notice = reply.json().at("notice");
  const auto lines = [&](const char* field) { return boost::json::value_to<std::vector<std::string>>(notice.at(field)); };
  Notice read{std::string(notice.at("summary").as_string()), lines("warnings"), lines("details")};
  for (const boost::json::value& action : notice.at("actions").as_array())
    read.actions.push_back({std::string(action.at("kind").as_string())});
  return read;
}

}  // namespace

TEST_CASE("No task, refusal or action of the catalogue shows terminal text") {
  const NoticeWriter writer = writer_for(Role::operator_);
  for (const CodeRow& row : code_rows()) {
    CAPTURE(row.text);
    const Phrase cause = phrase("{} has a problem.", SubscriptionId("fay-hold-SPY"));
    check_plain(writer.task(row.text, cause, remedy_for(row.text, "fay-hold-SPY")));
    check_plain(writer.refusal("denied " + std::string(row.text) + ": fay-hold-SPY is busy. Run `tally status --data /srv/d`"));
    check_plain(writer.refusal("denied " + std::string(row.text) + ": pass --force"));
  }
  for (const ActionRow& row : std::span(action_rows).subspan(1)) {
    CAPTURE(row.name);
    const std::vector<Phrase> arguments(static_cast<std::size_t>(std::ranges::count(row.command, '{')), "fay-hold-SPY");
    const Phrase action = action_phrase(static_cast<ActionKind>(&row - action_rows), arguments);
    const Notice notice = writer.result(std::vector{action});
    check_plain(notice);
    check_plain(std::string(row.label));
    CHECK(notice.actions.at(0).kind == row.name);
  }
  for (const AdviceRow& row : advice_rows) check_plain(std::string(row.sentence));
}

TEST_CASE("No response to a command shows terminal text") {
  struct Case {
    bool by_investor;
    const char *path, *body;
    int status;
  };
  constexpr Case cases[] = {
      {false, "commands", R"({"message":"DepositFunds","investor":"fay","amount":"700"})", 200},
      {false, "commands", R"({"message":"DepositFunds","investor":"fay","amount":"-1"})", 422},
      {false, "commands", R"({"message":"DepositFunds","investor":"f y","amount":"1"})", 400},
      {false, "commands", R"({"message":"WithdrawFunds","investor":"fay","amount":"50000"})", 422},
      {false, "commands", R"({"message":"WithdrawFunds","investor":"nobody","amount":"5"})", 422},
      {false, "commands", R"({"message":"CancelTransfer","transfer":77})", 422},
      {false, "commands", R"({"message":"EnterLate","subscription":"fay-hold-SPY","accept":true})", 422},
      {false, "commands", R"({"message":"ReleaseCapital","investor":"fay","subscription":"fay-hold-SPY","amount":"90000"})", 422},
      {false, "commands", R"({"message":"FollowPlan","investor":"fay","plan":"none"})", 422},
      {false, "commands", R"({"message":"RebalanceInvestors","plan":"main"})", 200},
      {false, "reversals", R"({"kind":"deposit","number":77,"reason":"typo"})", 422},
      {true, "commands", R"({"message":"WithdrawFunds","investor":"fay","amount":"500000"})", 422},
      {true, "commands", R"({"message":"WithdrawFunds","investor":"fay","amount":"30000","immediate":true})", 200},
      {false, "flatten", R"({"confirm":true})", 200},
      {false, "rearm", R"({"reason":""})", 400},
  };
  PlanClub club;
  for (const Case& one : cases) {
    const HttpReply reply = club.post(one.by_investor ? club.fay : club.ada, one.path, one.body);
    CAPTURE(one.body, reply.body);
    CHECK(reply.status == one.status);
    const Notice notice = notice_in(reply);
    check_plain(notice);
    CHECK_FALSE(std::regex_search(notice.summary, std::regex(R"(\bfay\b|[Tt]ransfer [1-9]\b)")));
    if (one.by_investor) CHECK((notice.details.empty() && notice.actions.empty()));
  }
}

TEST_CASE("A suggestion is a command in the terminal, and a typed action in the console") {
  const InvestorId fay("fay");
  const Phrase remedy = offer("To sell just enough", ActionKind::COLLECT_FEES, fay);
  CHECK(remedy.terminal == "To sell just enough, run `tally fee collect fay`.");
  const Notice notice = writer_for(Role::operator_).task("FEES_UNPAID", phrase("{} owes fees.", fay), remedy);
  CHECK(notice.summary == "Fay Lindqvist owes fees.");
  CHECK(notice.actions == std::vector<SuggestedAction>{{"COLLECT_FEES", {"fay"}}});
  CHECK_FALSE(notice.terminal);
}

TEST_CASE("A remedy that needs a terminal is kept apart, and only for the staff") {
  const std::string reason = "the disk is full. Run `tally compact`";
  CHECK(writer_for(Role::operator_).refusal(reason).summary == "The disk is full.");
  CHECK(writer_for(Role::operator_).refusal(reason).terminal == reason);
  CHECK_FALSE(writer_for(Role::investor, "fay").refusal(reason).terminal);
}

TEST_CASE("An id that is an ordinary word stays a word, and an investor learns no other name") {
  CHECK(writer_for(Role::operator_).text(phrase("fay will pay {}", InvestorId("will"))) == "Fay Lindqvist will pay Will Ode.");
  CHECK(writer_for(Role::investor, "will").named(Phrase(InvestorId("fay")).plain) == "fay");
}

TEST_CASE("The summary of an overdue exit warns against selling twice") {
  const Notice notice =
      writer_for(Role::operator_).task("EXIT_OVERDUE", "An exit is overdue.", remedy_for("EXIT_OVERDUE", "SPY"));
  CHECK_THAT(notice.summary, ContainsSubstring("never while an order is open"));
}

TEST_CASE("The refusal of a name quotes it unchanged, and says what is allowed") {
  PlanClub club;
  const HttpReply reply = club.command(club.ada, R"({"message":"DepositFunds","investor":"mary fay","amount":"1"})");
  CHECK_THAT(notice_in(reply).summary, ContainsSubstring("'mary fay'") && ContainsSubstring("without spaces"));
}
