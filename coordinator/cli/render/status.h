// Status: the cluster in one table.  Pure.

#pragma once

#include <string>

#include "common/json.h"
#include "coordinator/cli/render/text.h"
#include "coordinator/model/status_summary.h"
#include "coordinator/model/view.h"

namespace skep::coordinator {

std::string status_text(const View& view, const Style& style);
Json status_json(const View& view);

}  // namespace skep::coordinator
