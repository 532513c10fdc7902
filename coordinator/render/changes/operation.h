// Formats operations: their steps, their history and their results. Pure.
//
// Views must have passed through sanitize_view().

#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "coordinator/model/view/json_output.h"
#include "coordinator/model/view/view.h"
#include "coordinator/render/text.h"

namespace skep::coordinator {

/// Returns the index of the first step that has not ended, or the number of steps if all have.
std::size_t current_step_index(const OperationView& operation);

/// Returns what the current step is doing or waiting for, or "".
std::string step_activity(const View& view, const OperationView& operation);

/// Returns a heading and one line for each step that is within `distance` of the current one.
std::vector<std::string> operation_lines(const View& view, const OperationView& operation,
                                         std::size_t distance, const Style& style);

/// Returns one line: "Operation 14 (Restart sw2) is running: step 3 of 4, Stop the member".
std::string operation_headline(const OperationView& operation, const Style& style);

/// Recommends a rotation if the operation has removed a machine. Otherwise returns "".
std::string removal_advice(const OperationView& operation, const Style& style);

/// Returns the output of `skep operation show` and of `skep operation list`.
std::string operation_text(const View& view, const OperationView& operation, const Style& style);
std::string operations_text(const View& view, const Style& style);

/// Says what becomes of the current operation after Ctrl-C. Returns "" if there is none.
std::string interrupted_operation_text(const View& view, bool via_service);

/// Returns the operations that have ended during the run that `view` describes.
std::vector<OperationView> operations_ended_in_run(const View& view);

/// See "operation" in packaging/schema/common.json.
void operation_fields(Fields& f, const OperationView& operation);
void operation_show_fields(Fields& f, const OperationView& operation);

/// Returns the output of `skep -o json operation list`.
void operation_list_fields(Fields& f, const View& view);

}  // namespace skep::coordinator
