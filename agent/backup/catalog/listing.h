// Summarizes the catalog for `skep backup list`.

#pragma once

#include "agent/backup/catalog/catalog.h"
#include "protocol/backup/list.h"

namespace skep::backup {

protocol::BackupList list_backups(const Catalog& catalog);

}  // namespace skep::backup
