// Keeps the donor's mariadb-backup from deleting tables out of the copy that a joiner receives.
//
// agent/backup/mariadb/ddl_log.h describes the fault. The filter runs on the joiner, so it also
// works with a donor that has been running since before Skep was upgraded.

#pragma once

namespace skep::agent::db_start {

/// Copies an mbstream archive from stdin to stdout, without the chunks that would remove final
/// files. From the first chunk that is truncated or unknown, it copies everything unchanged and
/// leaves the verdict to mbstream. Exits with SystemError if it cannot read or write.
void filter_sst_stream();

}  // namespace skep::agent::db_start
