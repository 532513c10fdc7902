#include "agent/backup/restore/fixed_settings.h"

#include "common/explanation.h"
#include "common/reasons/backup.h"
#include "common/strings.h"
#include "protocol/mariadb/server_settings.h"

namespace skep::backup {
namespace {

constexpr std::uint64_t kDefaultPageSize = 16384;

std::uint64_t page_size_in(const std::vector<std::string>& options) {
  const auto value = protocol::option_value(options, "innodb_page_size");
  return protocol::parse_option_size(value.value_or("")).value_or(kDefaultPageSize);
}

Error needs_setting(const std::string& setting, std::string evidence) {
  return refusal(Reason::RestoreNeedsOtherSettings, "the backup needs " + setting,
                 {.cause = "This cluster has another value, and cannot change it once it has data.",
                  .evidence = {std::move(evidence)},
                  .fix = {"Put that under galera.settings, and restore into a new cluster."}});
}

}  // namespace

Result<void> check_page_size(std::string_view backup_options,
                             const std::vector<std::string>& member) {
  const std::uint64_t needed = page_size_in(split_lines(backup_options));
  if (needed == page_size_in(member)) return {};
  return needs_setting("innodb_page_size: " + std::to_string(needed),
                       "this cluster: " + std::to_string(page_size_in(member)));
}

bool folds_table_names(const std::vector<std::string>& member) {
  return protocol::option_value(member, "lower_case_table_names") == "1";
}

Result<void> check_name_is_folded(std::string_view file) {
  constexpr std::size_t kCodeLength = 2;  // "@" and two more characters stand for another letter.
  for (std::size_t i = 0; i < file.size(); ++i) {
    if (file[i] >= 'A' && file[i] <= 'Z')
      return needs_setting("lower_case_table_names: 0", "it has " + std::string(file));
    if (file[i] == '@') i += kCodeLength;
  }
  return {};
}

}  // namespace skep::backup
