// Compares a backup with the settings that are fixed once a server has data. They can differ in a
// new cluster. The backup would then look damaged, or some of its tables would be missing.

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"

namespace skep::backup {

/// `backup_options` is the text of backup-my.cnf, and `member` has the member's options, one
/// NAME=VALUE each. Fails with Reason::RestoreNeedsOtherSettings.
Result<void> check_page_size(std::string_view backup_options,
                             const std::vector<std::string>& member);

/// Returns whether the member converts the names of databases and tables to lower case.
bool folds_table_names(const std::vector<std::string>& member);

/// Fails with Reason::RestoreNeedsOtherSettings if such a member cannot find the table that `file`
/// defines. That is a path within the data directory, such as "shop/orders.frm".
Result<void> check_name_is_folded(std::string_view file);

}  // namespace skep::backup
