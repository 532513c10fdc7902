// Formats the cluster's part in a pairing. Pure.

#pragma once

#include <string>

#include "coordinator/model/view/json_output.h"
#include "coordinator/model/view/view.h"
#include "coordinator/render/text.h"

namespace skep::coordinator {

/// Returns the writer's name, followed by " (read-only)" if its site is closed.
std::string writer_label(const View& view);

/// Returns a line about the site's role, and one about each of its replicas. Returns "" unless the
/// cluster is paired and running.
std::string site_headline(const View& view, const Style& style);

/// The member "site" of packaging/schema/status.json.
void site_fields(Fields& f, const SiteView& site);

}  // namespace skep::coordinator
