// Human-readable descriptions of the model status rows in node/strategies/model_rows.hpp.
#pragma once

#include <boost/json/object.hpp>
#include <string>
#include <vector>

namespace tally {

// Formats a fraction's absolute value as a percentage, such as "1.84 %".
std::string share_text(double share);

// Returns the notes printed below the table of models: the entries that the model blocked, the gain or loss from blocking them,
// and any reason why it makes no predictions.
std::vector<std::string> model_status_sentences(const boost::json::object& model);

}  // namespace tally
