// Interactive setup of alert delivery to the operator's phone, and of the dead man's switch (an external monitor that raises the
// alarm when pings stop). Each URL is a secret, which is tested and then stored in a private file.
#include "app/setup/alert_setup.hpp"

#include <unistd.h>

#include <boost/algorithm/string/trim.hpp>
#include <iostream>

#include "app/commands/operations/password_prompt.hpp"
#include "app/exit_code.hpp"
#include "app/notify/delivery.hpp"
#include "app/setup/prompt.hpp"
#include "node/account/bundle/alert_change.hpp"
#include "node/broker/key_file.hpp"
#include "persistence/atomic_file.hpp"

namespace tally {
namespace {

// The extension .key protects these files, because the API refuses to read files that have it.
constexpr const char* phone_secret_file = "phone.key";
constexpr const char* switch_secret_file = "switch.key";

NotifyDestination phone_for(const std::string& url) {
  if (url.starts_with("http://") || url.starts_with("https://")) return {.name = "phone", .webhook_file = phone_secret_file};
  return {"phone", "", {"apprise", "--config", phone_secret_file}};
}

struct SecretQuestion {
  std::string option;
  std::string text;
  std::optional<std::string> given;
  std::function<NotifyDestination(const std::string& url)> destination;
};

bool passes_delivery_test(const NotifyDestination& destination) {
  const std::string failure = deliver_test(destination, NotifyIntervals{}.timeout_seconds).text();
  std::cerr << "  " << destination.name << ": "
            << (!failure.empty() ? "the test FAILED: " + failure
                : destination.name == DeadMansSwitch::name
                    ? "the test request was accepted. The next ones follow while the account can trade."
                    : "a test message was sent. Check that it has arrived.")
            << '\n';
  return failure.empty();
}

// The notifier may be using the present secret, so the new one is tested in another file.
bool store_if_it_works(NotifyDestination destination, const std::string& secret) {
  const std::filesystem::path file = std::filesystem::absolute(secret_file_of(destination));
  const std::filesystem::path test_file = file.parent_path() / ("new-" + file.filename().string());
  (destination.command.empty() ? destination.webhook_file : destination.command.back()) = test_file.string();
  create_durable_directories(file.parent_path());
  write_private_file_atomically(test_file, secret + '\n');
  const bool works = passes_delivery_test(destination);
  std::filesystem::remove(test_file);
  if (works) write_private_file_atomically(file, secret + '\n');
  return works;
}

// Tries the secret from the command line, or else the stored secret and then a prompt. Returns the destination if its test
// passes.
std::optional<NotifyDestination> provide_secret(const SecretQuestion& question, bool interactive) {
  if (question.given) {
    if (NotifyDestination given = question.destination(*question.given); store_if_it_works(given, *question.given)) return given;
    throw CommandFailed(exit_failed, question.option +
                                         ": the test failed, so no new destination is active. Check the URL, "
                                         "its scheme and the network, and repeat the whole command");
  }
  if (const auto secret = read_if_there(secret_file_of(question.destination(""))))
    if (NotifyDestination stored = question.destination(*secret); passes_delivery_test(stored)) return stored;
  for (int attempt = 0; interactive && attempt < typed_attempts_max; ++attempt) {
    const std::string url = boost::trim_copy(prompt_for_secret(question.text + ", not shown as you type) [none]"));
    if (url.empty() || url == "none" || url == "no" || url == "n") break;
    if (NotifyDestination typed = question.destination(url); store_if_it_works(typed, url)) return typed;
  }
  return std::nullopt;
}

std::optional<std::string> read_secret_option(const std::optional<std::filesystem::path>& file, const std::string& option) try {
  if (file && file->string().find("://") != std::string::npos)
    throw std::runtime_error("other users can see a command's arguments. Put the URL in a private file, and pass that file");
  return file ? std::optional(boost::trim_copy(read_key_file(*file))) : std::nullopt;
} catch (const std::runtime_error& error) {
  throw CommandFailed(exit_usage, option + ": " + error.what());
}

void set_up_phones(std::vector<NotifyDestination> phones, std::optional<std::string> given, bool interactive, AlertSetup& setup) {
  const bool is_name_free = std::ranges::count(phones, "phone", &NotifyDestination::name) == 0;
  std::erase_if(phones, [](const NotifyDestination& one) { return !one.investor.empty(); });
  std::ranges::stable_partition(phones, [](const NotifyDestination& one) { return one.name == "phone"; });
  for (const NotifyDestination& phone : phones) {
    const std::string text = "Phone for alerts (the URL of the destination '" + phone.name + "'";
    setup.works &=
        secret_file_of(phone).empty()
            ? passes_delivery_test(phone)
            : provide_secret({"--phone", text, std::exchange(given, {}), [&](const auto&) { return phone; }}, interactive)
                  .has_value();
  }
  if (given && !is_name_free)
    throw CommandFailed(exit_usage, "--phone: the destination 'phone' takes no URL. Edit the notifier's file instead");
  if (!is_name_free || (!phones.empty() && !given)) return;
  const char* text = "Phone for alerts (an apprise URL such as tgram://TOKEN/CHAT, or a webhook";
  if (const auto phone = provide_secret({"--phone", text, given, phone_for}, interactive))
    setup.text = with_phone(setup.text, secret_file_of(*phone), phone->command.empty());
}

void set_up_switch(DeadMansSwitch settings, const std::optional<std::string>& given, bool interactive, AlertSetup& setup) {
  const bool is_new = settings.url_file.empty();
  if (is_new) settings.url_file = switch_secret_file;
  const char* text = "Dead man's switch (a URL of Healthchecks or Uptime Kuma, which calls you if exits stop working";
  if (!provide_secret({"--dead-mans-switch", text, given, [&](const auto&) { return settings.destination(); }}, interactive))
    setup.works &= is_new;
  else if (is_new)
    setup.text = with_dead_mans_switch(setup.text, settings.url_file);
}

}  // namespace

void add_alert_options(Command& command, AlertAnswers& answers) {
  command.add_option("--phone", answers.phone,
                     "Private file with an apprise URL or a webhook that receives the alerts (default: a prompt)");
  command.add_option("--dead-mans-switch", answers.dead_mans_switch,
                     "Private file with a URL that is requested each minute while exits would work (default: a prompt)");
}

AlertSetup set_up_alerts(const std::filesystem::path& folder, const std::string& text, const AlertAnswers& answers,
                         bool may_ask) {
  const auto phone = read_secret_option(answers.phone, "--phone"),
             url = read_secret_option(answers.dead_mans_switch, "--dead-mans-switch");
  const NotifySettings settings = text.empty() ? NotifySettings{} : notify_settings_in(text, "the notifier's file", true);
  const bool interactive = may_ask && can_prompt() && ::isatty(STDERR_FILENO) == 1;
  // The notifier's paths and commands are relative to the data directory. After `sudo -u`, the current directory may be
  // inaccessible, so errors in restoring it are ignored.
  std::error_code ignored;
  const std::shared_ptr<void> restore_directory(nullptr, [&ignored, before = std::filesystem::current_path(ignored)](void*) {
    std::filesystem::current_path(before, ignored);
  });
  std::filesystem::current_path(folder);
  AlertSetup setup{text};
  set_up_phones(settings.destinations, phone, interactive, setup);
  set_up_switch(settings.dead_mans_switch, url, interactive, setup);
  return setup;
}

void offer_alerts_after_join(const std::filesystem::path& folder, std::vector<std::string> notifiers, const AlertAnswers& answers,
                             bool may_ask) try {
  if (notifiers.empty()) notifiers.emplace_back();
  for (const std::string& text : notifiers) {
    const AlertSetup setup = set_up_alerts(folder, text, answers, may_ask);
    if (!setup.works)
      std::cerr << "tally: warning: this node cannot deliver all alerts yet. Start tallyd, and run `tally notify setup` here.\n";
    else if (setup.text != text)
      std::cerr
          << "To switch this on for the account, start tallyd, and run `tally notify setup` here and then on each other node.\n";
  }
} catch (const CommandFailed& error) {
  throw CommandFailed(error.code, std::string("this node has joined, but its alerts are not set up: ") + error.what() +
                                      "\nStart tallyd, and run `tally notify setup` here.");
}

}  // namespace tally
