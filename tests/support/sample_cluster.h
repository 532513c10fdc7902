// Vega: one cluster as views, for the golden screens and documents.

#pragma once

#include "coordinator/cli/render/guests.h"
#include "coordinator/cli/render/verify.h"
#include "coordinator/model/view.h"

namespace skep::coordinator::sample {

Utc utc(const char* rfc3339);

View starting();       // `up` after 1:12
View brought_up();     // `up` at its end, with bars
View healthy();       // `up` again
View degraded();      // `status` while sw2 is lost
View outage();         // `recover`: no Primary, sw2 is gone
View refused();        // sw3's disk holds something
View not_created();  // `plan`
Verification verified();
std::vector<GuestRow> guests();  // `orphans`: one lives, one is empty, one cannot be looked into

}  // namespace skep::coordinator::vega
