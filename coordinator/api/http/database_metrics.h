// The Prometheus metrics of each member's workload.

#pragma once

#include "coordinator/api/http/gauge_writer.h"
#include "coordinator/model/view/view.h"

namespace skep::coordinator {

/// Adds a series for each figure of NodeView::database that is known. Statements are not exported.
void add_database_gauges(GaugeWriter& gauges, const View& view);

}  // namespace skep::coordinator
