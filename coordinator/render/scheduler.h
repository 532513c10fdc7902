// Formats the scheduled events. Pure.

#pragma once

#include <string>
#include <vector>

#include "coordinator/model/view/json_output.h"
#include "coordinator/model/view/view.h"
#include "coordinator/render/text.h"

namespace skep::coordinator {

/// All of it is untrusted text.
struct ListedEvent {
  std::string key;  // See protocol::kEventKey.
  std::string database;
  std::string name;
  std::string definer;
  std::string status;  // "enabled", "disabled" or "held".

  bool is_held() const { return status == "held"; }
  std::string full_name() const { return database + "." + name; }
};

/// `wanted` says whether skep.yaml turns the scheduler on.
std::string scheduler_text(const View& view, bool wanted, const std::vector<ListedEvent>& events,
                           const Style& style);
void scheduler_fields(Fields& f, const View& view, const std::vector<ListedEvent>& events);

/// Returns lines that name the held events and the command that enables them, or "".
std::string held_events_text(const std::vector<ListedEvent>& events);

}  // namespace skep::coordinator
