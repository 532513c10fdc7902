#include "coordinator/render/status/diagnosis.h"

#include <string_view>

#include "coordinator/model/ledger/event_json.h"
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

void diagnosis_fields(Fields& f, const Diagnosis& diagnosis) {
  std::optional<Json> status;
  if (diagnosis.view) status = render_json(status_fields, *diagnosis.view);
  f.envelope("diagnose", diagnosis.cluster, diagnosis.at);
  f("version", diagnosis.version);
  f("agent_version", diagnosis.agent_version,
    "The agent version that this program installs. Empty if it has no agent archive.");
  f("missing", diagnosis.missing, "What could not be collected, and why.");
  f("status", status, "See status.json.");
  f.nested("events", diagnosis.events, event_fields);
  f("agent_logs", diagnosis.agent_logs, "The last lines of each agent's log, by node.");
}

Json redact(Json document, const std::vector<Secret>& secrets) {
  Redactor redactor(secrets);
  redact_strings(document, redactor);
  return document;
}

}  // namespace skep::coordinator
