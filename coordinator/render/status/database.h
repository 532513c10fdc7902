// The members' workload in `skep status`. Pure.

#pragma once

#include <string>

#include "coordinator/model/view/json_output.h"
#include "coordinator/model/view/view.h"
#include "coordinator/render/text.h"

namespace skep::coordinator {

/// Returns a line with the totals of all members, or "" if no member's rates are known.
std::string load_headline(const View& view, const Style& style);

/// Returns the value of `nodes[].database`. Numbers have at most four decimals.
void database_fields(Fields& f, const DatabaseView& database);

}  // namespace skep::coordinator
