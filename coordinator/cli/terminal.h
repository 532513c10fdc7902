// Output, prompts and interrupts. Results go to stdout; progress and errors go to stderr.

#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/json.h"
#include "common/result.h"
#include "common/time.h"
#include "coordinator/cli/invocation.h"
#include "coordinator/cli/render/errors.h"
#include "coordinator/cli/render/text.h"

namespace skep::coordinator {

/// Writes to stdout. Returns false on failure, for example if the pipe is closed.
bool print(std::string_view text);
void print_json(const Json& document);
/// Like print(), but reports a failure such as a full disk. Returns the exit status.
int print_or_fail(std::string_view text);
void print_stderr(std::string_view text);

/// Return the style for stdout and stderr. Color needs a terminal, and no --no-color or NO_COLOR.
Style result_style(const Invocation& invocation);
Style progress_style(const Invocation& invocation);

bool stdin_is_terminal();
bool stdout_is_terminal();
bool stderr_is_terminal();

/// Returns true if the operator types exactly `phrase`. Returns false without a terminal.
bool prompt_for_phrase(const std::string& question, const std::string& phrase);

/// Returns true if --confirm gave exactly `phrase`. Without --confirm, prompts for it.
bool confirm_phrase(const Confirmation& confirmation, const std::string& question,
                    const std::string& phrase);

/// Prompts for one line. Returns "" without a terminal.
std::string prompt_line(const std::string& question);

/// Prints an error as text or JSON, with `fix` added to its fixes. Returns the exit status.
int fail(const Invocation& invocation, const std::string& cluster, const Error& error,
         const std::vector<std::string>& fix = {});
int fail(const Invocation& invocation, const std::string& cluster, Exit exit,
         const std::string& message, const std::vector<std::string>& fix = {});

/// Prints why the command will not proceed, and returns Exit::Refused.
int refuse(const Invocation& invocation, const std::string& cluster, ReasonCode reason,
           const std::string& message, const std::vector<std::string>& fix = {});

/// Refuses with Reason::ConfirmationRequired. `option` is the argument that replaces the prompt.
/// `given` is the wrong value that the operator passed to it, if any.
int refuse_unconfirmed(const Invocation& invocation, const std::string& cluster,
                       const std::string& option, const Confirmation& given = {});

/// Makes the first SIGINT or SIGTERM only set interrupted(). Repeating the signal ends the process.
void catch_interrupts();
bool interrupted();

/// Detects that the parent process has exited, even if it was killed without sending SIGHUP.
class ParentMonitor {
 public:
  /// Call this regularly. Always returns false under nohup.
  bool has_exited(Tick now);

 private:
  std::optional<Tick> first_check_;
  int parent_pid_ = 0;  // 0 until the parent is known.
};

/// Draws lines on stderr, which must be a terminal. Each call replaces the previous lines.
class Canvas {
 public:
  void draw(std::vector<std::string> lines);
  /// Removes what was drawn.
  void clear();

 private:
  std::size_t line_count_ = 0;
};

}  // namespace skep::coordinator
