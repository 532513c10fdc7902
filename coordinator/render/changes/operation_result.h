// Formats what a command prints after following an operation. Pure.
//
// `view` is the status at the end of the run. `before` is an earlier one, and may be empty.

#pragma once

#include <string>

#include "coordinator/model/view/json_output.h"
#include "coordinator/model/view/view.h"
#include "coordinator/render/text.h"

namespace skep::coordinator {

/// Returns the outcome, the addresses that have changed, and the next steps. Omits View::error.
std::string operation_result_text(const View& before, const View& view, bool via_service,
                                  const Style& style);

/// Returns a document that matches packaging/schema/operation.json.
void operation_result_fields(Fields& f, const std::string& command, const View& before,
                             const View& view, int exit_code);

}  // namespace skep::coordinator
