#include "agent/datadir/corruption.h"

#include <algorithm>
#include <array>

#include "agent/clients/database.h"
#include "common/machine_name.h"
#include "common/strings.h"

namespace skep::agent::datadir {
namespace {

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
                              "can't open and lock privilege tables"};
  if (!contains(line, "[ERROR]") && !contains(line, "skep-db-start: refused")) return false;
  const std::string text = to_lower(line);
  if (contains(text, "no space left") || contains(text, "permission denied")) return false;
  return std::ranges::any_of(kSigns, [&](const char* sign) { return contains(text, sign); });
}

}  // namespace

std::string resync_command(const protocol::NodeSpec& spec) {
  return "skep resync " + configured_name(spec.node).value +
         "  # sets the data aside, and copies it from another member";
}

std::optional<Explanation> explain_corruption(const protocol::NodeSpec& spec,
                                              std::span<const std::string> log) {
  const auto line = std::ranges::find_if(log, reports_corruption);
  if (line == log.end()) return std::nullopt;
  return Explanation{.cause = "MariaDB cannot read its files in " + database::data_directory(spec) +
                              ". If no other member has the data, restore a backup.",
                     .evidence = {*line},
                     .fix = {resync_command(spec)}};
}

}  // namespace skep::agent::datadir
