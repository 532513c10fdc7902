// Shows the progress of a request on stderr.

#pragma once

#include <string>

#include "coordinator/cli/terminal.h"
#include "coordinator/model/view/view.h"
#include "coordinator/render/changes/progress.h"

namespace skep::coordinator {

/// Redraws a table in place on a terminal. Without one, or with --verbose, prints log lines.
class ProgressDisplay {
 public:
  ProgressDisplay(const Invocation& invocation, RunKind kind)
      : style_(progress_style(invocation)),
        redraw_(stderr_is_terminal() && !invocation.verbose),
        silent_(kind == RunKind::Command || kind == RunKind::Record),
        progress_(kind, invocation.verbose) {}

  /// Shows the latest status snapshot, which must have passed through sanitize_view().
  void show(const View& view) {
    if (silent_) return;
    const std::vector<std::string> lines = progress_.update(view);
    if (redraw_) {
      canvas_.draw(progress_.screen(view, style_));
      return;
    }
    for (const std::string& line : lines) print_stderr(line + "\n");
  }

  /// Erases the table, so that the result can be printed in its place.
  void clear() { canvas_.clear(); }

 private:
  Style style_;
  bool redraw_;
  bool silent_;  // The request takes no time, and the command shows its own progress.
  Canvas canvas_;
  ProgressTracker progress_;
};

}  // namespace skep::coordinator
