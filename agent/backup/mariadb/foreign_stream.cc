#include "agent/backup/mariadb/foreign_stream.h"

#include <algorithm>
#include <utility>

#include "common/explanation.h"
#include "common/reasons/commands.h"
#include "common/strings.h"
#include "protocol/mariadb/server_settings.h"

namespace skep::backup {
namespace {

constexpr const char* kMakeFullBackup =
    "Make it with `mariadb-backup --backup --stream=xbstream`, and no options that leave data out.";
constexpr std::size_t kMaxShownBytes = 100;

}  // namespace

Error unusable_stream(std::string problem, std::string fix) {
  return refusal(Reason::ImportSourceIncompatible, "cannot use the stream; nothing was changed",
                 {.evidence = {std::move(problem)}, .fix = {std::move(fix)}});
}

Result<void> check_stream_path(std::string_view path) {
  if (path.starts_with("./")) path.remove_prefix(2);
  const auto parts = split(path, '/');
  const auto is_plain = [](const std::string& name) {
    return !name.empty() && name != "." && name != ".." && !contains(name, std::string(1, '\0'));
  };
  if (parts.empty() || parts.size() > 2 || !std::ranges::all_of(parts, is_plain)) {
    return unusable_stream(
        "it has a file outside of the data directory: " + truncated(path, kMaxShownBytes),
        kMakeFullBackup);
  }
  if (path.ends_with(".qp"))
    return unusable_stream("its files are compressed", "Make it without --compress.");
  return {};
}

Result<void> check_backup_info(std::string_view text, const std::string& series) {
  const auto value = [&](const std::string& key) {
    return text_between("\n" + std::string(text), "\n" + key + " = ", "\n");
  };
  const std::string version = truncated(value("server_version"), kMaxShownBytes);
  if (!contains(version, "MariaDB") || protocol::series_of_version(version) != series) {
    return unusable_stream(
        "it is from version " + version + ", but the cluster has MariaDB " + series,
        "Make it on the server that --from names.");
  }
  if (value("partial") != "N") return unusable_stream("it is a partial backup", kMakeFullBackup);
  if (value("incremental") != "N")
    return unusable_stream("it is an incremental backup", kMakeFullBackup);
  return {};
}

std::string format_options(std::string_view backup_options) {
  const std::vector<std::string> names{"innodb_checksum_algorithm", "innodb_log_file_size",
                                       "innodb_page_size", "innodb_undo_tablespaces",
                                       "innodb_compression_level"};
  std::string text = "[mysqld]\n";
  for (const std::string& line : split_lines(backup_options)) {
    const bool is_plain =
        std::ranges::all_of(line, [](char c) { return is_letter_digit_or("_=", c); });
    if (is_plain && contains(names, line.substr(0, line.find('=')))) text += line + "\n";
  }
  return text;
}

}  // namespace skep::backup
