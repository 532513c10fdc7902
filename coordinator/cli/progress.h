// Progress: what a changing command shows on stderr while it runs: on a terminal the screen in
// place, else a line a change.

#pragma once

#include <string>

#include "coordinator/cli/render/progress.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/model/view.h"

namespace skep::coordinator {

class ProgressDisplay {
 public:
  explicit ProgressDisplay(const Invocation& invocation)
      : style_(progress_style(invocation)), redraw_(stderr_is_terminal()) {}

  void show(const View& view) {
    if (redraw_) {
      canvas_.draw(progress_screen(view, style_));
      return;
    }
    for (const std::string& line : lines_.update(view)) print_stderr(line + "\n");
  }
  void clear() { canvas_.clear(); }

 private:
  Style style_;
  bool redraw_;
  Canvas canvas_;
  ProgressLog lines_;
};

}  // namespace skep::coordinator
