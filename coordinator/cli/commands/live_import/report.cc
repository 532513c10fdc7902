#include "coordinator/cli/commands/live_import/report.h"

#include <fmt/format.h>

#include <utility>

#include "common/machine_name.h"
#include "common/strings.h"
#include "coordinator/import/report.h"

namespace skep::coordinator::live_import {

void report_fields(Fields& f, const Report& report) {
  f("state",
    Choice{report.state, {"none", "checked", "copying", "following", "complete", "aborted"}});
  f.when(report.source.has_value(), [&] { f("source", report.source.value_or("")); });
  f.when(report.inspection.has_value(), [&] {
    const auto inspection = report.inspection.value_or(Report::Inspection{});
    f("version", inspection.version);
    f("tls", Choice{inspection.tls, {"off", "unverified", "verified"}});
    f("bytes", inspection.size);
  });
  f.when(report.definitions.has_value(), [&] {
    f("definitions", render_json(findings_fields, report.definitions.value_or(dump::Findings{})),
      "The findings of import.json for the source's definitions and accounts.");
  });
  f.when(report.following.has_value(), [&] {
    const auto status = report.following.value_or(protocol::ImportStatus{});
    f("node", configured_name(status.follower));
    f("position", status.position);
    f("lag_s", status.lag ? std::optional(status.lag->count() / 1000) : std::nullopt);
  });
  f.when(report.cutover.has_value(), [&] {
    const auto state = report.cutover.value_or(FinalState{});
    f("position", state.position.text());
    f("tables", state.compared.tables);
    f("rows", state.compared.rows);
    f("changed_accounts", state.changed_accounts,
      "At the cutover: the accounts that were created or changed after the copy.");
  });
}

Report source_report(const Source& source, const ServerFacts& facts, const dump::Findings* findings,
                     const Style& style) {
  const std::string version = facts["version"].substr(0, facts["version"].find('-'));
  std::string_view tls = source.ca.empty() ? "unverified" : "verified";
  if (!facts.is_encrypted()) tls = "off";
  Report report{.text = fmt::format("{}: MariaDB {}, {}, about {}, TLS {}\n", source.address(),
                                    sanitize(version), plural(facts.databases.size(), "database"),
                                    format_bytes(facts.size), tls),
                .source = source.url(),
                .inspection = Report::Inspection{version, tls, facts.size}};
  if (findings != nullptr) {
    report.text += import_lists_text(*findings, style);
    report.definitions = *findings;
  }
  return report;
}

Report no_import_report() {
  return {"No import from a server is in progress. For that of a dump, see `skep operation`.\n",
          "none"};
}

Report dry_run_report() {
  return {"The check found no obstacle. Nothing was changed.\n", "checked"};
}

Report copying_report(const Source& source) {
  return {"The copy of " + source.address() + " is not complete. If it was interrupted, run:\n" +
              "  skep import --from " + source.url() + "\n",
          "copying", source.url()};
}

Report following_report(const Source& source, const protocol::ImportStatus& status) {
  const std::string node = configured_name(status.follower).value;
  const std::string& position = status.position;
  const std::int64_t lag = status.lag.value_or(Duration{0}).count() / 1000;
  return {.text = fmt::format(
              "{} is following {}: lag {} s{}.\n"
              "To finish, stop the writes on the source and run `skep import cutover`.\n",
              node, source.address(), lag, position.empty() ? "" : ", at GTID " + position),
          .state = "following",
          .source = source.url(),
          .following = status};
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
  return {.text = std::move(text), .state = "complete", .source = source.url(), .cutover = state};
}

Report abort_report(const Record& record) {
  return {"Detached from " + record.source.address() +
              ". The copied accounts and data remain, and may be incomplete.\n"
              "Before you import again, drop these databases: " +
              shortened_names(record.databases) + "\n",
          "aborted", record.source.url()};
}

}  // namespace skep::coordinator::live_import
