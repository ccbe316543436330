// Doubts: signs that a valid command was mistyped. The command is not submitted until its sender has confirmed it.
#pragma once

#include "node/account/access/node_access.hpp"

namespace tally {

using Doubts = std::vector<std::string>;  // sentences without their final period

// The doubt about an amount such as 1.500, whose point may be a thousands separator.
Doubts doubts_about_amount(const std::string& text);

// The doubts about a split, a dividend, a drift's price, a withdrawal above the equity or a signal source's name. A retry of a
// recorded command has none.
Doubts doubts_about_command(NodeAccess& node, const Where& where, Message command);

// Throws Denied if nobody follows the signal's source, and it resembles a followed one. It is called with the signal's result,
// so that no signal waits for the check.
void refuse_mistyped_source(NodeAccess& node, const SendSignal& signal, const CommandAnswer& answer);

// Throws Denied if there are doubts.
void refuse_doubts(const Doubts& doubts);

}  // namespace tally
