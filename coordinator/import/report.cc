#include "coordinator/import/report.h"

#include <algorithm>
#include <array>
#include <vector>

#include "common/strings.h"
#include "coordinator/render/status/transfer.h"

namespace skep::coordinator {
namespace {

struct ImportList {
  const char* key;
  const char* label;
  dump::Findings::Names dump::Findings::*names;
};

constexpr auto kImportLists = std::to_array<ImportList>({
    {"databases", "Databases", &dump::Findings::databases},
    {"read_databases", "Databases only read", &dump::Findings::read_databases},
    {"converted", "Converted to InnoDB", &dump::Findings::converted},
    {"uncached", "Converted to NOCACHE", &dump::Findings::uncached},
    {"accounts", "Accounts", &dump::Findings::accounts},
    {"protected_accounts", "Accounts not imported", &dump::Findings::protected_accounts},
    {"skipped", "Skipped", &dump::Findings::skipped},
    {"without_primary_key", "No primary key", &dump::Findings::without_primary_key},
    {"needs_password", "Needs a new password", &dump::Findings::needs_password},
    {"missing_definers", "Definer does not exist", &dump::Findings::missing_definers},
    {"disabled_events", "Events to enable again", &dump::Findings::disabled_events},
    {"dormant_events", "Off until event_scheduler is on", &dump::Findings::dormant_events},
    {"overwritten", "Existing tables changed", &dump::Findings::overwritten},
});

std::string bytes_per_second(Bytes size, Duration elapsed) {
  const auto milliseconds = static_cast<std::uint64_t>(std::max<std::int64_t>(elapsed.count(), 1));
  return format_bytes(Bytes{size.count * 1000 / milliseconds}) + "/s";
}

}  // namespace

std::string import_lists_text(const dump::Findings& findings, const Style& style) {
  std::vector<TableRow> rows;
  for (const ImportList& list : kImportLists) {
    const auto& names = findings.*list.names;
    if (!names.empty()) rows.push_back({std::string("  ") + list.label, shortened_names(names)});
  }
  for (const auto& [definer, names] : findings.definers)
    rows.push_back({"  Defined as " + sanitize(definer), sanitize(join(names, ", "))});
  std::string text = rows.empty() ? "" : table_text(rows, style);
  if (!findings.account_statements.empty()) text += "Statements that run as root:\n";
  for (const std::string& sql : findings.account_statements) text += "  " + sanitize(sql) + "\n";
  return text;
}

std::string import_findings_text(const std::string& file, const dump::Findings& findings,
                                 const Style& style) {
  return sanitize(file) + ": " + plural(findings.tables.size(), "table") + ", " +
         format_bytes(findings.size) + " of SQL\n" + import_lists_text(findings, style);
}

void import_fields(Fields& f, const dump::Findings& findings, bool dry_run) {
  f("dry_run", dry_run);
  findings_fields(f, findings);
}

void findings_fields(Fields& f, const dump::Findings& findings) {
  f("statements", findings.statements);
  f("bytes", findings.size);
  f("tables", findings.tables);
  for (const ImportList& list : kImportLists) f(list.key, findings.*list.names);
  f("definers", findings.definers);
  f("account_statements", findings.account_statements);
}

std::string import_rate_text(Bytes size, Duration elapsed) {
  return "Loaded " + format_bytes(size) + " of SQL in " + format_duration(elapsed) + ", at " +
         bytes_per_second(size, elapsed) + ".\n";
}

std::string import_progress_text(const std::string& activity, Bytes done, Bytes total,
                                 Duration elapsed) {
  std::string text = activity + " " + progress_bar(done, total) + " " + format_bytes(done) + " / " +
                     format_bytes(total);
  if (done.count == 0 || done >= total) return text;
  const double left =
      static_cast<double>(total.count - done.count) / static_cast<double>(done.count);
  return text + ", " + bytes_per_second(done, elapsed) + ", " +
         long_age(std::chrono::duration_cast<Duration>(elapsed * left)) + " left";
}

}  // namespace skep::coordinator
