// Up: the screen of a bring-up while it runs, and the lines that stand for it without a terminal.
// Pure.

#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/ids.h"
#include "coordinator/cli/render/text.h"
#include "coordinator/model/view.h"

namespace skep::coordinator {

/// The lines to draw, none wider than the terminal.
std::vector<std::string> progress_screen(const View& view, const Style& style);

/// One line for each change, and one for each node a minute while nothing changes.
class ProgressLog {
 public:
  std::vector<std::string> update(const View& view);

 private:
  struct Told {
    std::string key;  // what a change is a change of
    std::string sentence;
    std::optional<std::pair<protocol::Stage, NodeCondition>> status;
  };
  std::map<NodeId, Told> told_;
  Duration last_line_{0};
};

}  // namespace skep::coordinator
