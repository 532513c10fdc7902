#include "coordinator/import/live/local_writes.h"

#include <algorithm>
#include <utility>

#include "common/processes.h"
#include "common/strings.h"
#include "coordinator/import/live/binlog_events.h"

namespace skep::coordinator::live_import {
namespace {

// Lists the tables whose rows have the cluster's server ID, and all statements: the source's DDL
// can give other rows here, as with DEFAULT UUID(). A client can choose GTIDs, so only their order
// in the log counts. The tool's own statements end with its delimiter on the same line.
constexpr const char* kListLocalWrites = R"sh(
set -eo pipefail
cd "$1"
mariadb-binlog --no-defaults --base64-output=decode-rows --skip-annotate-row-events \
  --skip-gtid-strict-mode -- "${@:4}" |
  awk -v server="$2" -v last="$3" '
    /^#[0-9].*\tGTID / { sub(/.*\tGTID /, ""); is_wanted = 1
                         if ($1 == last && !has_passed++) { split("", seen); is_wanted = 0 }
                         next }
    !is_wanted { next }
    /^#[0-9].*\tTable_map: / { if (index($0, " server id " server " ") == 0) next
                               sub(/^[^\t]*\tTable_map: /, ""); sub(/ mapped to number [0-9].*/, "")
                               seen[$0]; next }
    /^#|\/\*!\*\/;$|^\/\*!\\C |^(BEGIN|START TRANSACTION|COMMIT)$/ { next }
    /^DELIMITER ;$/ { is_wanted = 0; next }
    { seen["!" $0] }
    END { for (line in seen) print line }'
)sh";

Result<LocalWrites> scan_binlogs(const Member& member, const std::string& directory,
                                 const std::vector<std::string>& files, const protocol::Gtid& own) {
  Argv script{"bash",
              "-c",
              kListLocalWrites,
              "skep",
              directory,
              std::to_string(own.server_id),
              protocol::to_string(own)};
  script.insert(script.end(), files.begin(), files.end());
  ASSIGN_OR_RETURN(auto argv, member.in_container(script));
  ASSIGN_OR_RETURN(const auto result, run({.argv = std::move(argv),
                                           .inherit_environment = true,
                                           .timeout = kLongTimeout,
                                           .max_output = mib(64)}));
  if (result.status != 0) {
    return Error{Code::Unavailable,
                 member.name.value + " cannot read its binary logs: " + trim(result.err)};
  }
  LocalWrites writes;
  for (const std::string& line : split_lines(result.out)) {
    const bool is_of_skep = line.starts_with("`skep`.") || line.starts_with("`skep_verify`.") ||
                            line.starts_with("!CREATE TABLE IF NOT EXISTS skep.");
    if (is_of_skep) continue;
    (line.starts_with('!') ? writes.statements : writes.tables).insert(line);
  }
  return writes;
}

/// A name with a backtick is written with two.
bool mentions_name(const std::string& statement, const std::string& name) {
  const std::string text = " " + to_lower(statement) + " ";
  if (contains(text, to_lower(quote_identifier(name)))) return true;
  const std::string word = to_lower(name);
  for (std::size_t at = text.find(word, 1); at != std::string::npos; at = text.find(word, at + 1)) {
    if (!is_letter_digit_or("_", text[at - 1]) && !is_letter_digit_or("_", text[at + word.size()]))
      return true;
  }
  return false;
}

}  // namespace

bool LocalWrites::may_have_changed(const protocol::TableName& name) const {
  const auto mentions_table = [&](const std::string& line) {
    return mentions_name(line, name.table);
  };
  // A dropped database and its tables can come back only by statements that name those tables.
  return tables.contains(qualified_name(name)) || std::ranges::any_of(statements, mentions_table);
}

Result<std::optional<LocalWrites>> find_local_writes(const Members& members,
                                                     const protocol::Gtid& own) {
  for (const Member& member : members) {
    ASSIGN_OR_RETURN(const auto session, member.shared_session());
    // The snapshot waits until the member has applied what the others have committed.
    ASSIGN_OR_RETURN(const auto base,
                     session->query_value("START TRANSACTION WITH CONSISTENT SNAPSHOT; COMMIT;"
                                          " SELECT @@log_bin_basename",
                                          kLongTimeout));
    ASSIGN_OR_RETURN(const auto files, binlogs_after(*session, own));
    if (files.empty()) continue;
    ASSIGN_OR_RETURN(auto writes,
                     scan_binlogs(member, base.substr(0, base.rfind('/') + 1), files, own));
    return std::optional(std::move(writes));
  }
  return std::optional<LocalWrites>();
}

}  // namespace skep::coordinator::live_import
