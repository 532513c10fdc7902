// A sample three-node cluster, "vega", in several states. Used to test text and JSON output.

#pragma once

#include "coordinator/model/view/view.h"
#include "coordinator/render/changes/guests.h"
#include "coordinator/render/verify.h"

namespace skep::coordinator::sample {

Utc utc(const char* rfc3339);

View starting();     // During `up`: two nodes wait for sw3.
View brought_up();   // At the end of `up`, with a timeline.
View healthy();      // After an `up` with nothing to change.
View degraded();     // sw2 is lost.
View restarting();   // Operation 14 is restarting sw2, which is receiving an SST.
View outage();       // There is no Primary Component, and sw2 is lost.
View refused();      // The spare disk of sw3 is not empty.
View not_created();  // Has a plan with several kinds of change.
Verification verified();
std::vector<GuestRow> guests();  // One in use, one orphan and one unreachable.

}  // namespace skep::coordinator::sample
