// The warnings of `skep replica promote`. Pure.

#pragma once

#include <string>
#include <vector>

#include "protocol/report/site_status.h"

namespace skep::coordinator {

/// Returns the paragraphs that say what a forced promotion loses, and what it cannot prevent.
/// `partner` is the name of the present primary.
std::vector<std::string> promotion_warnings(const protocol::SiteStatus& status,
                                            const std::string& partner);

}  // namespace skep::coordinator
