// The output of `skep check`. Pure.

#pragma once

#include <string>

#include "coordinator/model/view/json_output.h"
#include "coordinator/render/text.h"
#include "protocol/report/check_result.h"

namespace skep::coordinator {

bool has_failure(const protocol::CheckResults& results);

/// Returns the cause, evidence and fix of each warning and failure, or "" if there is none.
std::string check_problems_text(const protocol::CheckResults& results, const Style& style);

/// Returns the table, the problems and a summary. Nodes with the same result share a row.
std::string check_text(const protocol::CheckResults& results, const Style& style);

/// Returns the document that packaging/schema/check.json describes.
void check_fields(Fields& f, const protocol::CheckResults& results);

}  // namespace skep::coordinator
