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
#include "coordinator/model/errors.h"
#include "coordinator/model/view/json_output.h"
#include "coordinator/render/errors.h"
#include "coordinator/render/text.h"
#include "coordinator/runtime/this_process.h"

namespace skep::coordinator {

/// Writes to stdout. Returns false on failure, for example if the pipe is closed.
bool print(std::string_view text);
void print_json(const Json& document);
/// Like print(), but reports a failure such as a full disk. Returns the exit status.
int print_or_fail(std::string_view text);

/// Prints `json` with -o json, and otherwise `text`. Returns `exit_code`.
int print_result(const Invocation& invocation, const Json& json, std::string_view text,
                 int exit_code = 0);

/// Returns the document of this command: the envelope, and what `table` makes of `arguments`.
template <typename... Parameters>
Json command_json(const Invocation& invocation, const std::string& cluster,
                  FieldTable<Parameters...> table, std::type_identity_t<Parameters>... arguments) {
  return json_envelope(invocation.command, cluster, SystemClock().now().utc,
                       render_json(table, arguments...));
}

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

/// Returns the refusal for a missing confirmation. `option` is the argument that replaces the
/// prompt. `given` is the wrong value that the operator passed to it, if any.
Error not_confirmed(const std::string& cluster, const std::string& option,
                    const Confirmation& given = {});

/// Prints an error as text or JSON. Returns `exit`, or else the exit status that suits the error.
/// Commands return their errors instead, and run_command() calls this.
int report_error(const Invocation& invocation, const std::string& cluster, const Error& error,
                 std::optional<Exit> exit = {});

/// Prints the errors of skep.yaml. Returns an error without a message, which is not printed again.
Error report_config_errors(const Invocation& invocation, const std::string& file,
                           const std::vector<Diagnostic>& errors);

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
