// The tests for whether a command may ask a question.
//
// A script that is started from a terminal passes that terminal to its commands, although nobody may be watching it. A question
// that is added to a released command must therefore use is_person_typing(), or an older script would wait for ever.
#pragma once

namespace tally {

// Whether standard input is a terminal. This is only for a question that its command has asked in every release.
bool can_prompt();

// Whether a question would be shown and could be answered. True in a script, but false in a background job.
bool is_in_foreground();

// Whether a person typed this command, can see a question and can answer it. False in a script and in a background job.
bool is_person_typing();

}  // namespace tally
