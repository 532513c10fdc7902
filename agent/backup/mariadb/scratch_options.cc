#include "agent/backup/mariadb/scratch_options.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

#include "protocol/backup/copy_size.h"
#include "protocol/mariadb/server_settings.h"
#include "protocol/options/member_options.h"

namespace skep::backup {
namespace {

constexpr unsigned kMaxScratchThreads = 16;

// clang-format off
constexpr std::string_view kDataOptionPrefixes[] = {
    "aria_block_size", "aria_encrypt", "block_encryption_mode", "character_set_", "collation_",
    "column_compression_", "default_regex_flags", "default_week_format", "div_precision_increment",
    "explicit_defaults_", "file_key_management", "ft_", "innodb_compression_",
    "innodb_data_file_path", "innodb_default_", "innodb_encrypt", "innodb_file_per_table",
    "innodb_ft_", "innodb_page_size", "innodb_undo_tablespaces", "lower_case_table_names",
    "mhnsw_default_", "mysql56_temporal_format", "old_mode", "old_passwords",
    "password_reuse_check", "plugin_load", "plugin_maturity", "provider_", "thread_stack"};
// clang-format on

// A failed job starts again from the download, so only the clean shutdown has to reach the disk.
// What is in the binlog was accepted once, so checks that depend on settings are off.
// SQL can use files only in /dev/pts, which every container has, and where none can be created.
constexpr std::string_view kScratchOptions = R"([client]
user=mysql
socket=/run/mysqld/mysqld.sock
skip-ssl

[mariadb]
datadir=/var/lib/mysql
socket=/run/mysqld/mysqld.sock
pid_file=/run/mysqld/mysqld.pid
tmpdir=/tmp
skip_networking
skip_name_resolve
skip_ssl
skip_log_bin
skip_log_error
skip_slave_start
event_scheduler=OFF
secure_file_priv=/dev/pts
max_allowed_packet=1G
net_write_timeout=86400
character_set_server=utf8mb4
loose_character_set_collations=
strict_password_validation=OFF
loose_simple_password_check=OFF
loose_cracklib_password_check=OFF
system_versioning_alter_history=KEEP
aria_pagecache_buffer_size=8M
key_buffer_size=1M
innodb_buffer_pool_load_at_startup=OFF
innodb_buffer_pool_dump_at_shutdown=OFF
innodb_doublewrite=OFF
innodb_flush_log_at_trx_commit=0
innodb_lock_wait_timeout=3600
innodb_strict_mode=OFF
)";

bool is_data_option(std::string_view line) {
  constexpr std::string_view kLoose = "loose_";
  if (line.starts_with(kLoose)) line.remove_prefix(kLoose.size());
  return std::ranges::any_of(kDataOptionPrefixes,
                             [&](std::string_view prefix) { return line.starts_with(prefix); });
}

}  // namespace

ScratchSizes restore_sizes(Bytes data, Bytes binlogs, Bytes available, unsigned cores) {
  const ScratchSizes least;
  const Bytes useful{std::min(data.count + binlogs.count, available.count / 2)};
  const Bytes buffer_pool = std::max(useful, least.buffer_pool);
  // With a small redo log, a replay would mostly wait for checkpoints.
  const Bytes redo_log{std::min(binlogs.count, buffer_pool.count) / 2};
  return {
      .buffer_pool = buffer_pool,
      .redo_log = std::clamp(redo_log, protocol::kMinScratchRedoLog, protocol::kMaxScratchRedoLog),
      .threads = std::clamp(cores, 1U, kMaxScratchThreads)};
}

std::string scratch_option_file(const std::vector<std::string>& member, const ScratchSizes& sizes) {
  std::string text(kScratchOptions);
  text += fmt::format("innodb_buffer_pool_size={}M\ninnodb_log_file_size={}M\n",
                      sizes.buffer_pool.count / mib(1).count, sizes.redo_log.count / mib(1).count);
  for (const std::string& line : member) {
    // The options of a job that was not sent in a spec have not been checked yet.
    if (is_data_option(line) && options::check_member_option(line)) text += line + "\n";
  }
  return text;
}

std::string scratch_time_zone(const std::vector<std::string>& member) {
  std::string zone = protocol::option_value(member, "default_time_zone").value_or("UTC");
  // POSIX counts offsets westwards.
  if (zone.starts_with('+')) return "LOCAL-" + zone.substr(1);
  if (zone.starts_with('-')) return "LOCAL+" + zone.substr(1);
  return zone;
}

}  // namespace skep::backup
