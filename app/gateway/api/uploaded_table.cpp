// Turns the error of an uploaded table into a response, with the questions that the console can ask.
#include "app/gateway/api/uploaded_table.hpp"

#include "files/tables/cell_formats.hpp"
#include "node/core/phrase.hpp"

namespace tally {

void refuse_uploaded_table(const InputError& error) {
  if (const auto* unclear = dynamic_cast<const UnclearTable*>(&error))
    throw OpenQuestion(uploaded_table_error(error), {}, unclear->questions);
  if (error.cause.ends_with(ambiguous_date_text))
    throw OpenQuestion(uploaded_table_error(error), (mention(ActionKind::DAY_FIRST) + mention(ActionKind::MONTH_FIRST)).actions);
  throw BadRequest(uploaded_table_error(error));
}

}  // namespace tally
