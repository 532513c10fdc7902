#include "coordinator/cli/render/diagnosis.h"

#include <array>
#include <nlohmann/json.hpp>
#include <string_view>

#include "common/json.h"
#include "coordinator/cli/render/lists.h"
#include "coordinator/cli/render/status.h"
#include "coordinator/model/event_json.h"
#include "coordinator/model/json_output.h"

namespace skep::coordinator {
namespace {

constexpr std::string_view kRedacted = "[secret]";

/// Reconcilers quote MariaDB's log, which can contain a client's statement or row data. Redacts
/// from each marker to the end of its JSON string.
void redact_statements(std::string& json) {
  constexpr std::array<std::string_view, 3> kMarkers{"SQL: ", "sql: ", "Query: "};
  for (const std::string_view mark : kMarkers) {
    for (auto at = json.find(mark); at != std::string::npos; at = json.find(mark, at)) {
      at += mark.size();
      auto end = at;
      while (end < json.size() && json[end] != '"') end += json[end] == '\\' ? 2U : 1U;
      json.replace(at, end - at, kRedacted);
    }
  }
}

}  // namespace

Json diagnosis_json(const Diagnosis& diagnosis) {
  Json agents = Json::object();
  for (const auto& [node, lines] : diagnosis.agent_logs) agents[node.value] = lines;
  Json document = json_envelope("diagnose", diagnosis.cluster, diagnosis.at);
  document["version"] = diagnosis.version;
  document["agent_version"] = diagnosis.agent_version;
  document["missing"] = diagnosis.missing;
  document["status"] = diagnosis.view ? status_json(*diagnosis.view) : Json();
  document["events"] = encode_events(diagnosis.events);
  document["agent_logs"] = std::move(agents);
  return document;
}

std::string redact(std::string json, const std::vector<Secret>& secrets) {
  redact_statements(json);
  for (const Secret& secret : secrets) {
    const std::string& value = secret.reveal();
    if (value.empty()) continue;
    for (auto at = json.find(value); at != std::string::npos; at = json.find(value, at)) {
      json.replace(at, value.size(), kRedacted);
      at += kRedacted.size();
    }
  }
  return json;
}

}  // namespace skep::coordinator
