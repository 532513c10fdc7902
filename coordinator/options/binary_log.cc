#include "coordinator/options/binary_log.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

#include "protocol/mariadb/binlog_settings.h"

namespace skep::options {
namespace {

/// Seven days. MariaDB would keep the binary log until the volume is full.
constexpr const char* kBinaryLogRetentionSeconds = "604800";
/// Logs are purged one file at a time, so a file must be a small part of the limit.
constexpr std::uint64_t kMinBinaryLogFiles = 8;
constexpr Bytes kMaxBinaryLogFile = mib(64);

struct ArchiveOption {
  std::string name;
  std::string value;
  bool is_default = false;  // Members have this value unless the operator sets another.
};

/// skep.yaml is parsed without the ledger, so these are the options of site 0.
std::vector<ArchiveOption> archive_options(Bytes limit) {
  constexpr protocol::BinlogIdentity kIdentity = protocol::binlog_identity(0);
  const std::uint64_t file = std::min(limit.count / kMinBinaryLogFiles, kMaxBinaryLogFile.count);
  return {{"log_bin", std::string(protocol::kBinlogName)},
          {"log_slave_updates", "ON"},
          {"wsrep_gtid_mode", "ON"},
          {"gtid_domain_id", std::to_string(kIdentity.local_domain)},
          {"max_binlog_size", std::to_string(file / mib(1).count) + "M"},
          {"server_id", std::to_string(kIdentity.server_id), true},
          {"binlog_checksum", "CRC32", true},
          {"log_bin_compress", "OFF", true},
          {"init_file", "", true},  // The start program may need its own.
          {"encrypt_binlog", "OFF", true}};
}

/// MariaDB would take ON for a file name, and by default use the container's changing host name.
std::string effective_value(const Option& option) {
  const std::string value = option.value.value_or("");
  const bool unnamed = option.name == "log_bin" && (value.empty() || same_value(value, "1"));
  return unnamed ? std::string(protocol::kBinlogName) : value;
}

Finding archive_conflict(const Option& written, const ArchiveOption& needed) {
  const std::string cause = "point-in-time recovery needs the value \"" + needed.value + "\"";
  // A request for encryption is never dropped with only a warning.
  if (!written.origin.file.empty() && written.name != "encrypt_binlog")
    return {Level::Warning, written.origin, written.name, "ignored: " + cause};
  return {Level::Error, written.origin, written.name,
          "refused: " + cause + "; remove the option, or set backup.binlog.enabled to false"};
}

std::string local_domain_line(protocol::SiteNumber site) {
  return to_line({"gtid_domain_id", std::to_string(protocol::binlog_identity(site).local_domain)});
}

}  // namespace

void require_archivable_log(Bytes limit, std::vector<Option>& server,
                            std::vector<Finding>& findings) {
  for (const ArchiveOption& needed : archive_options(limit)) {
    const auto written = std::ranges::find(server, needed.name, &Option::name);
    if (written != server.end()) {
      if (!same_value(effective_value(*written), needed.value))
        findings.push_back(archive_conflict(*written, needed));
      server.erase(written);
    }
    if (!needed.is_default) server.push_back({needed.name, needed.value});
  }
}

void change_local_domain(std::vector<std::string>& lines, protocol::SiteNumber from,
                         protocol::SiteNumber to) {
  std::ranges::replace(lines, local_domain_line(from), local_domain_line(to));
}

void complete_binary_log(std::vector<Option>& server) {
  const auto log = std::ranges::find(server, "log_bin", &Option::name);
  if (log == server.end()) return;
  const std::string name = effective_value(*log);
  if (same_value(name, "0") || same_value(name, "no")) {
    server.erase(log);
    return;
  }
  log->value = name;
  const auto lacks = [&](std::string_view option) {
    return std::ranges::count(server, option, &Option::name) == 0;
  };
  if (lacks("log_slave_updates")) server.push_back({"log_slave_updates", "ON"});
  if (lacks("expire_logs_days") && lacks("binlog_expire_logs_seconds"))
    server.push_back({"binlog_expire_logs_seconds", kBinaryLogRetentionSeconds});
}

}  // namespace skep::options
