#include "coordinator/cli/commands/live_import/report.h"

#include <fmt/format.h>

#include <utility>

#include "common/machine_name.h"
#include "common/strings.h"
#include "coordinator/import/report.h"

namespace skep::coordinator::live_import {
namespace {

constexpr const char* kHowToFinish =
    "To finish, stop the writes on the source and run `skep import cutover`.\n";

std::string equal_checksums_text(std::uint64_t tables, std::uint64_t rows) {
  return fmt::format("The source and all members have equal checksums for {} with {}.\n",
                     plural(tables, "table"), plural(rows, "row"));
}

std::string comparison_text(const Comparison& comparison) {
  return fmt::format(
      "The comparison of {} found {} with {} equal.\n",
      format_rfc3339(std::chrono::floor<std::chrono::seconds>(comparison.started_at)),
      plural(comparison.tables, "table"), plural(comparison.rows, "row"));
}

std::string final_checks_text(const Comparison& earlier, const FinalState& state) {
  std::string text =
      comparison_text(earlier) +
      "The cluster has all later transactions, and the source's tables, columns and keys.\n";
  if (state.misses_local_writes) {
    text += "Its binary logs no longer show whether anybody has written to it directly since.\n";
  } else if (state.compared.tables > 0) {
    text += "Compared " + plural(state.compared.tables, "table") +
            " again, because of later statements in the cluster. The checksums are equal.\n";
  }
  return text;
}

}  // namespace

void report_fields(Fields& f, const Report& report) {
  f("state",
    Choice{report.state,
           {"none", "checked", "copying", "following", "compared", "complete", "aborted"}});
  f.when(report.source.has_value(), [&] { f("source", report.source.value_or("")); });
  f.when(report.inspection.has_value(), [&] {
    const auto inspection = report.inspection.value_or(Report::Inspection{});
    f("product", Choice{inspection.product, {"MariaDB", "MySQL"}});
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
  f.when(report.comparison.has_value(), [&] {
    const auto comparison = report.comparison.value_or(Comparison{});
    f("compared_at", comparison.started_at,
      "When the last `skep import compare` began, if it found no difference.");
    f("compared_tables", comparison.tables);
    f("compared_rows", comparison.rows);
  });
  f.when(report.cutover.has_value(), [&] {
    const auto state = report.cutover.value_or(FinalState{});
    f("position", state.position.text());
    f("tables", state.compared.tables, "At the cutover: the tables that it has compared itself.");
    f("rows", state.compared.rows);
    f("local_writes_unknown", state.misses_local_writes,
      "The cluster no longer has the binary logs since `compared_at`.");
    f("changed_accounts", state.changed_accounts,
      "At the cutover: the accounts that were created or changed after the copy.");
  });
}

Report source_report(const Source& source, const ServerFacts& facts, const dump::Findings* findings,
                     const Style& style) {
  const std::string version = facts["version"].substr(0, facts["version"].find('-'));
  std::string_view tls = source.ca.empty() ? "unverified" : "verified";
  if (!facts.is_encrypted()) tls = "off";
  Report report{
      .text = fmt::format("{}: {} {}, {}, about {}, TLS {}\n", source.address(), facts.product(),
                          sanitize(version), plural(facts.databases.size(), "database"),
                          format_bytes(facts.size), tls),
      .source = source.url(),
      .inspection = Report::Inspection{facts.product(), version, tls, facts.size}};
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

Report following_report(const Source& source, const protocol::ImportStatus& status,
                        const std::optional<Comparison>& comparison) {
  const std::string& position = status.position;
  const char* label = protocol::FilePosition::parse(position) ? ", at " : ", at GTID ";
  const std::int64_t lag = status.lag.value_or(Duration{0}).count() / 1000;
  std::string text =
      fmt::format("{} is following {}: lag {} s{}.\n", configured_name(status.follower).value,
                  source.address(), lag, position.empty() ? "" : label + position);
  text += comparison ? comparison_text(*comparison) + kHowToFinish
                     : "Next, run `skep import compare`. The source can stay in use for that.\n";
  return {.text = std::move(text),
          .state = "following",
          .source = source.url(),
          .following = status,
          .comparison = comparison};
}

Report comparison_report(const Source& source, const Comparison& comparison) {
  return {.text = equal_checksums_text(comparison.tables, comparison.rows) + kHowToFinish,
          .state = "compared",
          .source = source.url(),
          .comparison = comparison};
}

Report cutover_report(const Source& source, const FinalState& state) {
  std::string text = state.earlier
                         ? final_checks_text(*state.earlier, state)
                         : equal_checksums_text(state.compared.tables, state.compared.rows);
  text += "Detached from " + source.address() + ". Point the applications at the cluster.\n";
  if (!state.changed_accounts.empty()) {
    text += "Check these accounts, which were created or changed after the copy: " +
            sanitize(join(state.changed_accounts, ", ")) + "\n";
  }
  if (!state.source_is_read_only)
    text += "The source still accepts writes. Run SET GLOBAL read_only = ON there now.\n";
  return {.text = std::move(text),
          .state = "complete",
          .source = source.url(),
          .comparison = state.earlier,
          .cutover = state};
}

Report abort_report(const Record& record) {
  return {"Detached from " + record.source.address() +
              ". The copied accounts and data remain, and may be incomplete.\n"
              "Before you import again, drop these databases: " +
              shortened_names(record.databases) + "\n",
          "aborted", record.source.url()};
}

}  // namespace skep::coordinator::live_import
