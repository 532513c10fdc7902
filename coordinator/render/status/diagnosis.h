// The JSON document that `skep diagnose` prints. Pure.

#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/secret.h"
#include "coordinator/model/view/json_output.h"
#include "coordinator/model/view/view.h"

namespace skep::coordinator {

struct Diagnosis {
  std::string cluster;
  Utc at;
  std::string version;
  std::string agent_version;  // The version that this program installs.
  std::optional<View> view;
  std::vector<LedgerEvent> events;
  std::map<NodeId, std::vector<std::string>> agent_logs;
  std::vector<std::string> missing;  // What could not be collected, and why.
};

void diagnosis_fields(Fields& f, const Diagnosis& diagnosis);

/// Passes all strings in `document` through a Redactor, and also removes quoted SQL statements.
Json redact(Json document, const std::vector<Secret>& secrets);

}  // namespace skep::coordinator
