#include "coordinator/render/status/diagnosis.h"

#include <nlohmann/json.hpp>
#include <string_view>

#include "common/json.h"
#include "coordinator/model/ledger/event_json.h"
#include "coordinator/model/view/json_output.h"
#include "coordinator/render/lists.h"
#include "coordinator/render/redactor.h"
#include "coordinator/render/status/status.h"

namespace skep::coordinator {
namespace {

/// Reconcilers quote MariaDB's log, which can contain a client's statement or row data.
std::string redact_statements(std::string text) {
  for (const std::string_view marker : {"SQL: ", "sql: ", "Query: "}) {
    if (const auto at = text.find(marker); at != std::string::npos)
      text.replace(at + marker.size(), std::string::npos, kRedacted);
  }
  return text;
}

void redact_strings(Json& value, Redactor& redactor) {
  if (value.is_string()) value = redact_statements(redactor.redact(value.get<std::string>()));
  if (!value.is_structured()) return;
  for (Json& element : value) redact_strings(element, redactor);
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

Json redact(Json document, const std::vector<Secret>& secrets) {
  Redactor redactor(secrets);
  redact_strings(document, redactor);
  return document;
}

}  // namespace skep::coordinator
