// Formats `skep backup events`. Pure.

#pragma once

#include <string>

#include "coordinator/model/view/json_output.h"
#include "coordinator/render/text.h"
#include "protocol/backup/events.h"

namespace skep::coordinator {

/// Returns each transaction with the command that restores to just before it. `restore` is the
/// start of that command, such as "sudo skep restore".
std::string backup_events_text(const protocol::ArchivedEvents& found, const std::string& restore,
                               const Style& style);

/// Returns the members of packaging/schema/backup-events.json.
void backup_events_fields(Fields& f, const protocol::ArchivedEvents& found);

}  // namespace skep::coordinator
