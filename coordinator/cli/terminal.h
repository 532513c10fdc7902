// Terminal: where results and progress go, and how questions are asked.

#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/json.h"
#include "common/result.h"
#include "common/time.h"
#include "coordinator/cli/invocation.h"
#include "coordinator/cli/render/text.h"
#include "coordinator/cli/render/errors.h"

namespace skep::coordinator {

/// Results to stdout, progress and trouble to stderr.
/// False: nobody reads any more.
bool print(std::string_view text);
void print_json(const Json& document);
/// Of what is there to be kept in a file: the exit status, told where the disk was full.
int print_or_fail(std::string_view text);
void print_stderr(std::string_view text);

/// Width, and colour where it is a terminal and nobody forbade it.
Style result_style(const Invocation& invocation);
Style progress_style(const Invocation& invocation);

bool stdin_is_terminal();
bool stdout_is_terminal();
bool stderr_is_terminal();

/// Asks on the terminal; false where there is none, or the answer is another.
bool prompt_for_phrase(const std::string& question, const std::string& phrase);

/// Returns true if --confirm gave exactly `phrase`. Without --confirm, prompts for it.
bool confirm_phrase(const Confirmation& confirmation, const std::string& question,
                    const std::string& phrase);

/// One line typed on the terminal; empty where there is none.
std::string prompt_line(const std::string& question);

/// Tells an error, as words or as a document; gives the exit status for it.
int fail(const Invocation& invocation, const std::string& cluster, const Error& error,
         const std::vector<std::string>& fix = {});
int fail(const Invocation& invocation, const std::string& cluster, Exit exit,
         const std::string& message, const std::vector<std::string>& fix = {});

/// Prints why the command will not proceed, and returns Exit::Refused.
int refuse(const Invocation& invocation, const std::string& cluster, Reason reason,
           const std::string& message, const std::vector<std::string>& fix = {});

/// From then on Ctrl-C and TERM only raise a flag; the second time they end the program.
void catch_interrupts();
bool interrupted();

/// Whoever started this process a while ago is gone, and nobody asked for that (nohup): like a
/// hangup, but seen also where the caller was killed without a word.
class ParentMonitor {
 public:
  bool has_exited(Tick now);

 private:
  std::optional<Tick> first_check_;
  int parent_pid_ = 0;  // 0: not known yet
};

/// Draws in place on a terminal: each drawing replaces the one before.
class Canvas {
 public:
  void draw(std::vector<std::string> lines);
  /// Removes what was drawn.
  void clear();

 private:
  std::size_t line_count_ = 0;
};

}  // namespace skep::coordinator
