#include "agent/backup/mariadb/backup_files.h"

#include <algorithm>

#include "common/strings.h"

namespace skep::backup {

std::vector<std::string> info_file_names(std::string_view kind) {
  return {"mariadb_backup_" + std::string(kind), "xtrabackup_" + std::string(kind)};
}

std::optional<protocol::Position> parse_galera_info(std::string_view text) {
  auto position = protocol::parse_position(text.substr(0, text.find_first_of(kWhitespace)));
  return position && position->usable() ? position : std::nullopt;
}

std::optional<BinlogCoordinates> parse_binlog_info(std::string_view text) {
  const auto fields = split_fields(text);
  const auto offset = fields.size() > 1 ? parse_integer<std::uint64_t>(fields[1]) : std::nullopt;
  if (!offset || contains(fields[0], "/")) return std::nullopt;
  return BinlogCoordinates{fields[0], *offset, fields.size() > 2 ? fields[2] : ""};
}

bool is_leftover_file(std::string_view name) {
  constexpr std::string_view kPrefixes[] = {"mariadb_backup_", "xtrabackup_", "donor_galera_info",
                                            "backup-my.cnf",   "skep-",       "sst_in_progress",
                                            "gvwstate.dat",    "galera.cache"};
  const std::string_view extension = name.substr(name.rfind('.') + 1);
  const bool binlog = is_digits(extension) && !name.starts_with("aria_log.");
  return binlog || extension == "info" ||
         std::ranges::any_of(kPrefixes, [&](auto prefix) { return name.starts_with(prefix); });
}

}  // namespace skep::backup
