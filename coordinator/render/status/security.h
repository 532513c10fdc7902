// The part of `skep status` that shows the cluster's protection and when its certificates expire.

#pragma once

#include <string>

#include "coordinator/model/view/json_output.h"
#include "coordinator/model/view/security_view.h"

namespace skep::coordinator {

/// Returns a line such as "TLS on, certificates valid for 819 days, CAs for 3649 days", with the
/// earliest expiry of each. Returns "" until a certificate has been issued.
std::string security_text(const SecurityView& security, Utc now);

/// Returns the member "security" of packaging/schema/status.json.
void security_fields(Fields& f, const SecurityView& security);

}  // namespace skep::coordinator
