// Generates man pages in roff from the description of a program's commands.
#include "app/commands/parser/manual.hpp"

#include <algorithm>
#include <cctype>

namespace tally {
namespace {

// Escapes text for roff: hyphens can be copied, quotes stay straight, and no line starts with a control character.
std::string roff(const std::string& text) {
  std::string out;
  for (const char c : text) {
    if (c == '.' && (out.empty() || out.back() == '\n')) out += "\\&";
    if (c == '-')
      out += "\\-";
    else if (c == '\\')
      out += "\\e";
    else if (c == '\'')
      out += "\\(aq";
    else if (c == '`')
      out += "\\(ga";
    else
      out += c;
  }
  return out;
}

std::string page_name(const std::string& command) {
  std::string name = command;
  std::replace(name.begin(), name.end(), ' ', '-');
  return name;
}

// Hyphenation and justification are off, because they break option names and paths.
std::string begin_page(const CommandText& command, const std::string& version) {
  std::string title = page_name(command.name);
  std::transform(title.begin(), title.end(), title.begin(), [](unsigned char c) { return static_cast<char>(std::toupper(c)); });
  return ".TH " + roff(title) + " 1 \"\" \"Tallystick " + version + "\" \"Tallystick Manual\"\n.nh\n.ad l\n.SH NAME\n" +
         roff(page_name(command.name)) + " \\- " + roff(first_sentence(command.what)) + '\n';
}

std::string synopsis(const CommandText& command) {
  std::string text = ".B " + roff(command.name) + '\n';
  for (const OptionText& option : command.options) {
    if (!option.positional && !option.required) continue;
    std::string one = option.positional ? "\\fI" + roff(option.names.front()) + "\\fR"
                                        : "\\fB" + roff(option.names.front()) + "\\fR \\fI" + roff(option.value) + "\\fR";
    if (option.repeated) one += "...";
    text += (option.required ? one : '[' + one + ']') + '\n';
  }
  return text + (command.commands.empty() ? "" : "\\fIcommand\\fR\n") + "[\\fIoptions\\fR]\n";
}

std::string man_description(const CommandText& command) {
  const std::string text = roff(as_sentence(command.what)) + '\n';
  return command.aliases.empty() ? text : text + ".PP\nAlias: \\fB" + roff(join_words(command.aliases, ", ")) + "\\fR\n";
}

std::string options(const CommandText& command) {
  std::string text;
  for (const OptionText& option : command.options) {
    text += ".TP\n";
    for (const std::string& name : option.names)
      text +=
          (&name == &option.names.front() ? "" : ", ") + std::string(option.positional ? "\\fI" : "\\fB") + roff(name) + "\\fR";
    if (!option.positional && !option.value.empty()) text += " \\fI" + roff(option.value) + "\\fR";
    text += '\n' + roff(option_description(option)) + '\n';
  }
  return text;
}

// `heading` is the roff text that precedes the examples, if there are any.
std::string man_examples(const CommandText& command, const std::string& heading) {
  if (command.examples.empty()) return "";
  return heading + ".RS 4\n.nf\n" + roff(join_words(command.examples, "\n")) + "\n.fi\n.RE\n";
}

std::string page_of(const CommandText& command, const std::string& program, const std::string& version) {
  std::string text =
      begin_page(command, version) + ".SH SYNOPSIS\n" + synopsis(command) + ".SH DESCRIPTION\n" + man_description(command);
  text += command.commands.empty() ? ".SH OPTIONS\n" + options(command) : ".SH COMMANDS\n";
  for_each_command(command, [&](const CommandText& one) {
    if (&one == &command || !one.commands.empty()) return;
    text += ".SS " + roff(one.name) + '\n' + synopsis(one) + ".PP\n" + man_description(one) + options(one) +
            man_examples(one, ".PP\nExamples:\n");
  });
  return text + man_examples(command, ".SH EXAMPLES\n") + ".SH SEE ALSO\n.BR " + roff(program) + " (1)\n";
}

std::string man_section(const SectionText& section) {
  std::string heading = section.heading;
  std::ranges::transform(heading, heading.begin(), [](unsigned char c) { return static_cast<char>(std::toupper(c)); });
  std::string text = ".SH " + roff(heading) + '\n';
  for (const std::string& line : split_lines(section.text)) {
    const std::size_t tab = line.find('\t');
    if (tab == std::string::npos)
      text += roff(line) + '\n';
    else
      text += ".TP\n.B " + roff(line.substr(0, tab)) + '\n' + roff(line.substr(tab + 1)) + '\n';
  }
  return text;
}

std::string overview(const CommandText& program, const std::string& version) {
  std::string text =
      begin_page(program, version) + ".SH SYNOPSIS\n" + synopsis(program) + ".SH DESCRIPTION\n" + man_description(program);
  if (!program.commands.empty()) text += ".SH COMMANDS\n";
  std::string heading;
  for (const CommandText& command : program.commands) {
    if (command.heading != heading) text += ".SS " + roff(command.heading) + '\n';
    heading = command.heading;
    text += ".TP\n.BR " + roff(page_name(command.name)) + " (1)\n" + roff(first_sentence(command.what)) + '\n';
  }
  text += ".SH OPTIONS\n" + options(program) + man_examples(program, ".SH EXAMPLES\n");
  for (const SectionText& section : program.sections) text += man_section(section);
  return text;
}

}  // namespace

std::map<std::string, std::string> man_pages(const CommandText& program, const std::string& version) {
  std::map<std::string, std::string> pages{{page_name(program.name) + ".1", overview(program, version)}};
  for (const CommandText& command : program.commands) {
    const std::string file = page_name(command.name) + ".1";
    pages[file] = page_of(command, program.name, version);
    for (const std::string& alias : command.aliases) pages[program.name + '-' + alias + ".1"] = ".so man1/" + file + '\n';
  }
  return pages;
}

}  // namespace tally
