#include "agent/backup/mariadb/ddl_log.h"

#include <algorithm>

#include "common/strings.h"

namespace skep::backup {
namespace {

// The fields of an entry. Names are encoded as in file names.
constexpr std::size_t kDdlAction = 1;
constexpr std::size_t kDdlEngine = 2;
constexpr std::size_t kDdlDatabase = 4;
constexpr std::size_t kDdlTable = 5;
constexpr std::size_t kDdlNewEngine = 7;  // Empty unless the table was altered or renamed.

}  // namespace

bool is_needed_ddl_entry(std::string_view line,
                         const std::function<bool(const std::string&)>& exists) {
  std::vector<std::string> entry = split(line, '\t');
  entry.resize(std::max(entry.size(), kDdlNewEngine + 1));
  // The options of databases and the definitions of tables are copied under the lock, and InnoDB's
  // files are followed through the redo log.
  const std::string& engine = entry[entry[kDdlNewEngine].empty() ? kDdlEngine : kDdlNewEngine];
  if (engine == "DATABASE" || engine == "InnoDB") return false;
  // The entry that has created the new table makes mariadb-backup copy its files.
  return entry[kDdlAction] != "DROP" ||
         !exists(entry[kDdlDatabase] + "/" + entry[kDdlTable] + ".frm");
}

bool is_needed_removal(std::string_view path) {
  const bool is_one_file = contains(path, "/") && !path.ends_with('*');
  return is_one_file && !path.ends_with(".frm");
}

}  // namespace skep::backup
