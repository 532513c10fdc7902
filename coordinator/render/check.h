// The output of `skep check`. Pure.

#pragma once

#include <string>

#include "common/json.h"
#include "coordinator/render/text.h"
#include "protocol/report/check_result.h"

namespace skep::coordinator {

bool has_failure(const protocol::CheckResults& results);

/// Returns the cause, evidence and fix of each warning and failure, or "" if there is none.
std::string check_problems_text(const protocol::CheckResults& results, const Style& style);

/// Returns the table, the problems and a summary. Nodes with the same result share a row.
std::string check_text(const protocol::CheckResults& results, const Style& style);

/// Returns the document that packaging/schema/check.json describes.
Json check_json(const protocol::CheckResults& results, const std::string& cluster, Utc at);

}  // namespace skep::coordinator
