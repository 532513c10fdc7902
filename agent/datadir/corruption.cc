#include "agent/datadir/corruption.h"

#include <algorithm>
#include <array>
#include <cerrno>

#include "agent/clients/database.h"
#include "common/machine_name.h"
#include "common/strings.h"

namespace skep::agent::datadir {
namespace {

/// These stop a server whose files are sound, and a new copy of the data would not help.
bool blames_environment(const std::string& text) {
  // InnoDB's first line about a failed system call has only its errno.
  const auto number = parse_integer<int>(text_between(text, "system error number ", " "));
  constexpr std::array kErrors{EPERM, ENOMEM, EACCES, ENFILE, EMFILE, ENOSPC, EROFS, EDQUOT};
  if (number && std::ranges::count(kErrors, *number) > 0) return true;
  constexpr std::array kSigns{
      "no space left", "error 28",         "permission denied", "read-only",
      "allocate",      "out of memory",    "too many open",     "unable to lock",
      "can't lock",    "unknown variable", "unknown option",    "error while setting value",
      "ssl",           "shared library",   "time zone",         "cannot map"};
  return std::ranges::any_of(kSigns, [&](const char* sign) { return contains(text, sign); });
}

bool reports_corruption(const std::string& line) {
  constexpr std::array kSigns{"corrupt",
                              "checksum",
                              "inconsistent tablespace",
                              "header page consists of zero bytes",
                              "failed to read page",
                              "checkpoint",
                              "invalid log header",
                              "redo log format",
                              "ib_logfile0",
                              "undo tablespace",
                              "incorrect file format",
                              "marked as crashed",
                              "bad magic number",
                              "aria recovery failed",
                              "can't open and lock privilege tables"};
  if (!contains(line, "[ERROR]") && !contains(line, "skep-db-start: refused")) return false;
  const std::string text = to_lower(line);
  if (blames_environment(text)) return false;
  // Position recovery does nothing but open the files, so no list is needed for its errors.
  if (contains(text, "no position could be recovered from /var/lib/mysql: ")) return true;
  return std::ranges::any_of(kSigns, [&](const char* sign) { return contains(text, sign); });
}

}  // namespace

std::string resync_command(const protocol::NodeSpec& spec) {
  return "skep resync " + configured_name(spec.node).value +
         "  # sets the data aside, and copies it from another member";
}

std::string find_corruption(std::span<const std::string> log) {
  constexpr std::size_t kMaxQuotedBytes = 400;
  const auto line = std::ranges::find_if(log, reports_corruption);
  return line == log.end() ? "" : truncated(*line, kMaxQuotedBytes);
}

std::optional<Explanation> explain_corruption(const protocol::NodeSpec& spec,
                                              std::span<const std::string> log) {
  const std::string line = find_corruption(log);
  if (line.empty()) return std::nullopt;
  return Explanation{.cause = "MariaDB cannot read its files in " + database::data_directory(spec) +
                              ". If no other member has the data, restore a backup.",
                     .evidence = {line},
                     .fix = {resync_command(spec),
                             "skep why  # if no member serves: shows how to start without it"}};
}

}  // namespace skep::agent::datadir
