// The output of `skep import`. Pure.

#pragma once

#include <string>

#include "common/time.h"
#include "common/units.h"
#include "coordinator/import/dump/findings.h"
#include "coordinator/model/view/json_output.h"
#include "coordinator/render/text.h"

namespace skep::coordinator {

/// Returns one row for each kind of finding. Shortens long lists, except for those that say who
/// gets which rights: the definers and the statements that run as root.
std::string import_lists_text(const dump::Findings& findings, const Style& style);

/// Returns a summary of the dump, followed by those rows.
std::string import_findings_text(const std::string& file, const dump::Findings& findings,
                                 const Style& style);

/// Returns the complete lists, as in packaging/schema/import.json.
void findings_fields(Fields& f, const dump::Findings& findings);
void import_fields(Fields& f, const dump::Findings& findings, bool dry_run);

/// Returns "Loading [#######-------] 1.0 GiB / 2.0 GiB, 40s left".
std::string import_progress_text(const std::string& activity, Bytes done, Bytes total,
                                 Duration elapsed);

/// Returns the line that reports the throughput of a load.
std::string import_rate_text(Bytes size, Duration elapsed);

}  // namespace skep::coordinator
