// Shows how available writes have been, and the incidents in which they were not.

#pragma once

#include <string>

#include "coordinator/model/view/json_output.h"
#include "coordinator/model/view/view.h"
#include "coordinator/render/text.h"

namespace skep::coordinator {

/// Returns a line such as "Writes available: hour 99.8 % · day 99.99 % · 30 days 99.999 %", or ""
/// until a minute has been observed.
std::string availability_headline(const View& view, const Style& style);

/// Returns a table of the latest incidents after an empty line, or "" if the last day had none.
std::string incidents_text(const View& view, const Style& style);

/// Describes the member "availability" of packaging/schema/status.json.
void availability_fields(Fields& f, const AvailabilityView& availability);

}  // namespace skep::coordinator
