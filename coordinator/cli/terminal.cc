#include "coordinator/cli/terminal.h"

#include <sys/ioctl.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <iostream>
#include <nlohmann/json.hpp>
#include <utility>

#include "common/explanation.h"
#include "common/files.h"
#include "common/json.h"
#include "common/reasons/commands.h"
#include "common/strings.h"
#include "common/time.h"

namespace skep::coordinator {
namespace {

/// A command that was started in the background has been reparented by this time.
constexpr Duration kParentSettleTime{500};

constexpr std::size_t kWidthWithoutTerminal = 100;
constexpr std::size_t kMaxWidth = 160;  // Longer lines are hard to read.

std::size_t terminal_width(int descriptor) {
  winsize size{};
  if (::ioctl(descriptor, TIOCGWINSZ, &size) != 0 || size.ws_col == 0) return kWidthWithoutTerminal;
  return std::min<std::size_t>(size.ws_col, kMaxWidth);
}

Style terminal_style(const Invocation& invocation, int descriptor) {
  const char* no_color = std::getenv("NO_COLOR");
  const bool disabled = invocation.no_color || (no_color != nullptr && *no_color != '\0');
  return {.color = ::isatty(descriptor) == 1 && !disabled, .width = terminal_width(descriptor)};
}

}  // namespace

bool print(std::string_view text) {
  return write_all(STDOUT_FILENO, text).has_value();
}
void print_json(const Json& document) {
  print(dump_json(document, 2) + "\n");
}
int print_or_fail(std::string_view text) {
  errno = 0;
  if (print(text)) return 0;
  print_stderr("skep: the output is incomplete: " + std::string(std::strerror(errno)) + "\n");
  return static_cast<int>(Exit::Failed);
}
int print_result(const Invocation& invocation, const Json& json, std::string_view text,
                 int exit_code) {
  if (invocation.json) {
    print_json(json);
  } else {
    print(text);
  }
  return exit_code;
}

Style result_style(const Invocation& invocation) {
  return terminal_style(invocation, STDOUT_FILENO);
}
Style progress_style(const Invocation& invocation) {
  return terminal_style(invocation, STDERR_FILENO);
}

bool stdin_is_terminal() {
  return ::isatty(STDIN_FILENO) == 1;
}
bool stdout_is_terminal() {
  return ::isatty(STDOUT_FILENO) == 1;
}
bool stderr_is_terminal() {
  return ::isatty(STDERR_FILENO) == 1;
}

bool prompt_for_phrase(const std::string& question, const std::string& phrase) {
  if (!stdin_is_terminal()) return false;
  print_stderr(question + "\nType \"" + phrase + "\" to continue: ");
  std::string line;
  return static_cast<bool>(std::getline(std::cin, line)) && line == phrase;
}

bool confirm_phrase(const Confirmation& confirmation, const std::string& question,
                    const std::string& phrase) {
  return confirmation ? *confirmation == phrase : prompt_for_phrase(question, phrase);
}

std::string prompt_line(const std::string& question) {
  if (!stdin_is_terminal()) return "";
  print_stderr(question);
  std::string line;
  return std::getline(std::cin, line) ? line : "";
}

Error not_confirmed(const std::string& cluster, const std::string& option,
                    const Confirmation& given) {
  if (given && !given->empty()) {
    return refusal(
        Reason::ConfirmationRequired,
        "not confirmed: expected " + option + ", but got \"" + *given + "\". Nothing was changed",
        {.fix = {"Check that this is what you mean to do to cluster " + cluster +
                 ", then correct it."}});
  }
  return refusal(Reason::ConfirmationRequired, "not confirmed; nothing was changed",
                 {.fix = {"Confirm at the prompt, or pass " + option}});
}

int report_error(const Invocation& invocation, const std::string& cluster, const Error& error,
                 std::optional<Exit> exit) {
  if (!exit) exit = exit_for(error);
  if (error.message.empty() && error.reason == Reason::ConfigInvalid)
    return static_cast<int>(*exit);
  if (invocation.json) {
    print_json(error_json(invocation.command, cluster, SystemClock().now().utc, *exit, error));
  } else {
    print_stderr(error_text(error, progress_style(invocation)));
  }
  return static_cast<int>(*exit);
}

Error report_config_errors(const Invocation& invocation, const std::string& file,
                           const std::vector<Diagnostic>& errors) {
  if (invocation.json) {
    print_json(config_errors_json(invocation.command, file, errors, SystemClock().now().utc));
  } else {
    print_stderr(config_errors_text(file, errors));
  }
  return {Code::Invalid, "", Reason::ConfigInvalid};
}

bool ParentMonitor::has_exited(Tick now) {
  if (!first_check_) first_check_ = now;
  // With `(skep up &)` the first parent exits immediately. Monitor the one that inherits us.
  if (now - *first_check_ < kParentSettleTime) return false;
  if (parent_pid_ == 0) parent_pid_ = ::getppid();
  if (parent_pid_ == ::getppid()) return false;
  struct sigaction hangup {};
  return ::sigaction(SIGHUP, nullptr, &hangup) == 0 && hangup.sa_handler != SIG_IGN;
}

void Canvas::draw(std::vector<std::string> lines) {
  winsize size{};
  // Lines that scroll off the screen cannot be redrawn.
  if (::ioctl(STDERR_FILENO, TIOCGWINSZ, &size) == 0)
    lines = fit_to_height(std::move(lines), size.ws_row);
  // Turn off line wrapping, so that each line takes exactly one row.
  std::string text = "\x1b[?7l";
  if (line_count_ > 0) text += "\x1b[" + std::to_string(line_count_) + "A";
  text += "\r";
  for (const std::string& line : lines) text += line + "\x1b[K\n";
  text += "\x1b[J\x1b[?7h";
  print_stderr(text);
  line_count_ = lines.size();
}

void Canvas::clear() {
  if (line_count_ > 0) draw({});
}

}  // namespace skep::coordinator
