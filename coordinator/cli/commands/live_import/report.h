// The results of a live import. The JSON follows packaging/schema/import-live.json. Pure.

#pragma once

#include <nlohmann/json.hpp>
#include <string>

#include "common/json.h"
#include "coordinator/direct/live_import/cutover.h"
#include "coordinator/direct/live_import/server_facts.h"
#include "coordinator/dump/findings.h"
#include "coordinator/render/text.h"

namespace skep::coordinator::live_import {

struct Report {
  std::string text;
  Json fields = Json::object();
};

/// Describes a source that has passed the checks. `findings` may be null.
Report source_report(const Source& source, const ServerFacts& facts, const dump::Findings* findings,
                     const Style& style);

Report no_import_report();
Report dry_run_report();
Report copying_report(const Source& source);
Report following_report(const Source& source, const protocol::ImportStatus& status);
Report cutover_report(const Source& source, const FinalState& state);
Report abort_report(const Record& record);

}  // namespace skep::coordinator::live_import
