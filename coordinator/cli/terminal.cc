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
#include "common/json.h"
#include "common/strings.h"
#include "common/time.h"

namespace skep::coordinator {
namespace {

/// A command that is put into the background this way or that has its lasting parent by then.
constexpr Duration kCallerSettles{500};

constexpr std::size_t kWidthWithoutTerminal = 100;
constexpr std::size_t kWidthMost = 160;  // longer lines are not read faster

volatile std::sig_atomic_t interrupts = 0;

void on_interrupt(int signal) {
  interrupts = 1;
  std::signal(signal, SIG_DFL);
}

std::size_t width_of(int descriptor) {
  winsize size{};
  if (::ioctl(descriptor, TIOCGWINSZ, &size) != 0 || size.ws_col == 0) return kWidthWithoutTerminal;
  return std::min<std::size_t>(size.ws_col, kWidthMost);
}

Style style_of(const Invocation& invocation, int descriptor) {
  const char* forbidden = std::getenv("NO_COLOR");
  const bool no = invocation.no_color || (forbidden != nullptr && *forbidden != '\0');
  return {.colour = ::isatty(descriptor) == 1 && !no, .width = width_of(descriptor)};
}

/// False: nobody reads any more.
bool write_all(int descriptor, std::string_view text) {
  while (!text.empty()) {
    const ssize_t put = ::write(descriptor, text.data(), text.size());
    if (put < 0 && errno == EINTR) continue;
    if (put <= 0) return false;
    text.remove_prefix(static_cast<std::size_t>(put));
  }
  return true;
}

int report_error(const Invocation& invocation, const std::string& cluster, Exit exit, Error error,
                 const std::vector<std::string>& next) {
  if (invocation.json) {
    error.explanation.fix.insert(error.explanation.fix.end(), next.begin(), next.end());
    print_document(
        trouble_document(invocation.command, cluster, SystemClock().now().utc, exit, error));
  } else {
    // Each part is cleaned separately, because clean() also removes line breaks.
    Explanation& details = error.explanation;
    details.cause = clean(details.cause);
    for (std::string& line : details.evidence) line = clean(line);
    for (std::string& line : details.fix) line = clean(line);
    std::string text = "skep: " + full_text(clean(error.message), details) + "\n";
    if (!next.empty()) text += "next: " + join(next, " · ") + "\n";
    tell(text);
  }
  return static_cast<int>(exit);
}

}  // namespace

bool print(std::string_view text) {
  return write_all(STDOUT_FILENO, text);
}
void print_document(const Json& document) {
  print(dump_json(document, 2) + "\n");
}
int print_whole(std::string_view text) {
  errno = 0;
  if (print(text)) return 0;
  tell("skep: not all of it was written: " + std::string(std::strerror(errno)) + "\n");
  return static_cast<int>(Exit::NotDone);
}
void tell(std::string_view text) {
  write_all(STDERR_FILENO, text);
}

Style result_style(const Invocation& invocation) {
  return style_of(invocation, STDOUT_FILENO);
}
Style progress_style(const Invocation& invocation) {
  return style_of(invocation, STDERR_FILENO);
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

bool typed(const std::string& question, const std::string& wanted) {
  if (!stdin_is_terminal()) return false;
  tell(question + " Type \"" + wanted + "\" to go on: ");
  std::string line;
  return static_cast<bool>(std::getline(std::cin, line)) && line == wanted;
}

bool confirm_phrase(const Confirmation& confirmation, const std::string& question,
                    const std::string& phrase) {
  return confirmation ? *confirmation == phrase : typed(question, phrase);
}

std::string asked(const std::string& question) {
  if (!stdin_is_terminal()) return "";
  tell(question);
  std::string line;
  return std::getline(std::cin, line) ? line : "";
}

int fail(const Invocation& invocation, const std::string& cluster, Exit exit,
         const std::string& words, const std::vector<std::string>& next) {
  return report_error(invocation, cluster, exit, {.message = words}, next);
}

int fail(const Invocation& invocation, const std::string& cluster, const Error& error,
         const std::vector<std::string>& next) {
  return report_error(invocation, cluster, exit_for(error.code), error, next);
}

int refuse(const Invocation& invocation, const std::string& cluster, Reason reason,
           const std::string& message, const std::vector<std::string>& next) {
  return fail(invocation, cluster, refusal(reason, message), next);
}

void catch_interrupts() {
  std::signal(SIGINT, on_interrupt);
  std::signal(SIGTERM, on_interrupt);
  std::signal(SIGPIPE, SIG_IGN);
}

bool interrupted() {
  return interrupts != 0;
}

bool Caller::gone(Tick now) {
  if (!first_asked_) first_asked_ = now;
  // `(skep up &)` has a caller for a moment only: whom it is left to is its caller.
  if (now - *first_asked_ < kCallerSettles) return false;
  if (caller_ == 0) caller_ = ::getppid();
  if (caller_ == ::getppid()) return false;
  struct sigaction hangup {};
  return ::sigaction(SIGHUP, nullptr, &hangup) == 0 && hangup.sa_handler != SIG_IGN;
}

void Canvas::draw(std::vector<std::string> lines) {
  winsize size{};
  // What scrolled away could not be drawn over.
  if (::ioctl(STDERR_FILENO, TIOCGWINSZ, &size) == 0) lines = fitted(std::move(lines), size.ws_row);
  // Each line is one on the screen, however narrow: what does not fit is cut off, not wrapped.
  std::string text = "\x1b[?7l";
  if (drawn_ > 0) text += "\x1b[" + std::to_string(drawn_) + "A";
  text += "\r";
  for (const std::string& line : lines) text += line + "\x1b[K\n";
  text += "\x1b[J\x1b[?7h";
  tell(text);
  drawn_ = lines.size();
}

void Canvas::clear() {
  if (drawn_ > 0) draw({});
}

}  // namespace skep::coordinator
