// Formats `skep backup events`. Pure.

#pragma once

#include <string>

#include "common/json.h"
#include "coordinator/render/text.h"
#include "protocol/backup/events.h"

namespace skep::coordinator {

/// Returns each transaction with the command that restores to just before it. `restore` is the
/// start of that command, such as "sudo skep restore".
std::string backup_events_text(const protocol::ArchivedEvents& found, const std::string& restore,
                               const Style& style);

/// Returns the members of packaging/schema/backup-events.json.
Json backup_events_json(const protocol::ArchivedEvents& found);

}  // namespace skep::coordinator
