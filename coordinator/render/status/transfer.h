// Formats the progress of a state transfer. Pure.

#pragma once

#include <string>

#include "coordinator/model/view/json_output.h"
#include "coordinator/model/view/view.h"

namespace skep::coordinator {

/// Returns "[########------]".
std::string progress_bar(Bytes done, Bytes total);

/// Returns "SST from sw3 [########------] 4.1 GiB / 6.7 GiB, 52.0 MiB/s, 51s left", without the
/// parts that are unknown.
std::string transfer_text(const TransferView& transfer);

void transfer_fields(Fields& f, const TransferView& transfer);

}  // namespace skep::coordinator
