#include "node/core/command_intake.hpp"

#include "messages/shape.hpp"

namespace tally {
namespace {

template <class M>
consteval bool commands_account() {
  if constexpr (requires { M::about; }) return M::about.speaker == Speaker::person;
  else return false;
}

}  // namespace

bool is_command(const Message& message) {
  return visit_message([]<class M>(const M&) { return commands_account<M>(); }, message);
}

void write_minimum_unit(Message& message, Money minimum_unit) {
  visit_message(
      [&]<class M>(M& command) {
        if constexpr (commands_account<M>() && requires { command.minimum_unit; }) command.minimum_unit = minimum_unit;
      },
      message);
}

std::string too_long_text_in(const Message& command) {
  return visit_message(
      []<class M>(const M& body) {
        std::string found;
        if constexpr (commands_account<M>())
          shape::for_each_member<M>([&](auto member) {
            if constexpr (std::same_as<std::remove_cvref_t<decltype(body.*member.pointer)>, std::string>)
              if (found.empty() && (body.*member.pointer).size() > command_text_max) found = member.name;
          });
        if constexpr (std::same_as<M, BookFact>)
          for (const std::string* text : {&body.fact->currency, &body.fact->symbol, &body.fact->reference})
            if (text->size() > command_text_max) found = "fact";
        [[maybe_unused]] const auto is_long =
            [](const Payment& row) { return std::max(row.date.size(), row.reference.size()) > command_text_max; };
        if constexpr (std::same_as<M, DeclarePayment>) return std::string(is_long(body.payment) ? "payment" : "");
        if constexpr (std::same_as<M, RecordDeposits>) return std::string(std::ranges::any_of(body.rows, is_long) ? "rows" : "");
        return found;
      },
      command);
}

IdempotencyKey key_of(const Message& message) {
  return visit_message(
      []<class M>(const M& command) {
        if constexpr (requires { { command.key } -> std::same_as<const IdempotencyKey&>; }) return command.key;
        else return IdempotencyKey();
      },
      message);
}

}  // namespace tally
