// Trouble: faults of the YAML, another command at work, and errors that end a command.  Pure.

#pragma once

#include <string>
#include <vector>

#include "common/json.h"
#include "common/result.h"
#include "coordinator/cli/render/text.h"
#include "coordinator/config/config.h"
#include "coordinator/model/lock_holder.h"

namespace skep::coordinator {

/// Exit codes by cause (packaging/man/skep.1).
enum class Exit : int {
  Done = 0,
  OurMistake = 1,
  Usage = 2,
  Refused = 3,
  NotDone = 4,
  Interrupted = 5,
  Held = 6,
  Credentials = 7,
  NotAsWanted = 8,
};
Exit exit_for(Code code);

/// "vega.yaml:7:9: disks.mysql: ..." for each, and how many.
std::string faults_text(const std::string& file, const std::vector<Fault>& faults);
/// The same lines without the count: allowed, but said.
std::string remarks_text(const std::string& file, const std::vector<Fault>& remarks);
Json faults_document(const std::string& command, const std::string& file,
                     const std::vector<Fault>& faults, Utc at);

std::string held_text(const std::string& cluster, const Holder& holder, const Style& style);
Json held_document(const std::string& command, const std::string& cluster, Utc at,
                   const Holder& holder);

/// {"skep": 1, "error": {...}}: an error is a document too.
Json trouble_document(const std::string& command, const std::string& cluster, Utc at, Exit exit,
                      const Error& error);

}  // namespace skep::coordinator
