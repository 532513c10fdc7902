// Diagnosis: what is known of a cluster, as one document to send along with a question.  Pure.

#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/json.h"
#include "common/secret.h"
#include "coordinator/model/view.h"

namespace skep::coordinator {

struct Diagnosis {
  std::string cluster;
  Utc at;
  std::string version;        // of this program
  std::string agent_version;  // of the agents that it installs
  std::optional<View> view;
  std::vector<LedgerEvent> events;
  std::map<NodeId, std::vector<std::string>> agent_logs;  // the last lines of each one's log
  std::vector<std::string> missing;                   // what could not be looked at, and why
};

Json diagnosis_json(const Diagnosis& diagnosis);

/// Without these, wherever one stands in it, and without what clients sent to the database.
std::string redact(std::string json, const std::vector<Secret>& secrets);

}  // namespace skep::coordinator
