// The results of a live import. The JSON follows packaging/schema/import-live.json. Pure.

#pragma once

#include <optional>
#include <string>

#include "coordinator/import/dump/findings.h"
#include "coordinator/import/live/cutover.h"
#include "coordinator/import/live/server_facts.h"
#include "coordinator/model/view/json_output.h"
#include "coordinator/render/text.h"

namespace skep::coordinator::live_import {

struct Report {
  std::string text;
  std::string_view state{};
  std::optional<std::string> source{};  // Its URL.

  struct Inspection {
    std::string_view product;
    std::string version;
    std::string_view tls;
    Bytes size;
  };
  std::optional<Inspection> inspection{};
  std::optional<dump::Findings> definitions{};
  std::optional<protocol::ImportStatus> following{};
  std::optional<Comparison> comparison{};
  std::optional<FinalState> cutover{};
};

void report_fields(Fields& f, const Report& report);

/// Describes a source that has passed the checks. `findings` may be null.
Report source_report(const Source& source, const ServerFacts& facts, const dump::Findings* findings,
                     const Style& style);

Report no_import_report();
Report dry_run_report();
Report copying_report(const Source& source);
Report following_report(const Source& source, const protocol::ImportStatus& status,
                        const std::optional<Comparison>& comparison);
Report comparison_report(const Source& source, const Comparison& comparison);
Report cutover_report(const Source& source, const FinalState& state);
Report abort_report(const Record& record);

}  // namespace skep::coordinator::live_import
