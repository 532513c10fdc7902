#include "coordinator/cli/commands/live_import/report.h"

#include <fmt/format.h>

#include <utility>

#include "common/machine_name.h"
#include "common/strings.h"
#include "coordinator/render/changes/import.h"

namespace skep::coordinator::live_import {

Report source_report(const Source& source, const ServerFacts& facts, const dump::Findings* findings,
                     const Style& style) {
  const std::string version = facts["version"].substr(0, facts["version"].find('-'));
  std::string tls = source.ca.empty() ? "unverified" : "verified";
  if (!facts.is_encrypted()) tls = "off";
  Report report{
      fmt::format("{}: MariaDB {}, {}, about {}, TLS {}\n", source.address(), sanitize(version),
                  plural(facts.databases.size(), "database"), format_bytes(facts.size), tls),
      {{"source", source.url()}, {"version", version}, {"tls", tls}, {"bytes", facts.size.count}}};
  if (findings != nullptr) {
    report.text += import_lists_text(*findings, style);
    report.fields["definitions"] = import_findings_json(*findings);
  }
  return report;
}

Report no_import_report() {
  return {"No import is in progress.\n", {{"state", "none"}}};
}

Report dry_run_report() {
  return {"The check found no obstacle. Nothing was changed.\n", {{"state", "checked"}}};
}

Report copying_report(const Source& source) {
  return {"The copy of " + source.address() + " is not complete. If it was interrupted, run:\n" +
              "  skep import --from " + source.url() + "\n",
          {{"state", "copying"}, {"source", source.url()}}};
}

Report following_report(const Source& source, const protocol::ImportStatus& status) {
  const std::string node = configured_name(status.follower).value;
  const std::string& position = status.position;
  const std::int64_t lag = status.lag.value_or(Duration{0}).count() / 1000;
  return {fmt::format("{} is following {}: lag {} s{}.\n"
                      "To finish, stop the writes on the source and run `skep import cutover`.\n",
                      node, source.address(), lag, position.empty() ? "" : ", at GTID " + position),
          {{"state", "following"},
           {"source", source.url()},
           {"node", node},
           {"position", position},
           {"lag_s", lag}}};
}

Report cutover_report(const Source& source, const FinalState& state) {
  std::string text = fmt::format(
      "The source and all members have equal checksums for {} with {}.\n"
      "Detached from {}. Point the applications at the cluster.\n",
      plural(state.compared.tables, "table"), plural(state.compared.rows, "row"), source.address());
  if (!state.changed_accounts.empty()) {
    text += "Check these accounts, which were created or changed after the copy: " +
            sanitize(join(state.changed_accounts, ", ")) + "\n";
  }
  if (!state.source_is_read_only)
    text += "The source still accepts writes. Run SET GLOBAL read_only = ON there now.\n";
  return {std::move(text),
          {{"state", "complete"},
           {"source", source.url()},
           {"position", state.position.text()},
           {"tables", state.compared.tables},
           {"rows", state.compared.rows},
           {"changed_accounts", state.changed_accounts}}};
}

Report abort_report(const Record& record) {
  return {"Detached from " + record.source.address() +
              ". The copied accounts and data remain, and may be incomplete.\n"
              "Before you import again, drop these databases: " +
              shortened_names(record.databases) + "\n",
          {{"state", "aborted"}, {"source", record.source.url()}}};
}

}  // namespace skep::coordinator::live_import
