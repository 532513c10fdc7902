// Reads MariaDB's options: galera.settings, and the other keys of `galera` that become options.

#include <utility>

#include "common/strings.h"
#include "coordinator/config/readers.h"
#include "coordinator/options/resolve.h"
#include "protocol/mariadb/server_settings.h"
#include "protocol/options/spelling.h"

namespace skep::coordinator::config {
namespace {

options::OptionFile read_config_file(Section& galera, const options::FileSource& files,
                                     Config& config) {
  if (config.option_file.empty() || !files.read) return {};
  std::string series = config.galera.series;
  if (series.empty()) series = protocol::series_of_image(config.galera.image);
  auto file = options::read_option_file(config.option_file, series, files);
  if (file) return *std::move(file);
  galera.add_error(*galera.find("config_file"), "config_file", file.error().message);
  return {};
}

void read_setting(Section& galera, const Entry& entry, std::vector<options::Option>& out) {
  const options::Origin origin{.line = entry.location.line, .column = entry.location.column};
  const auto add = [&](const Tree& value) {
    std::string text;
    if (galera.read_scalar(value, galera.full_key("settings." + entry.key), text))
      out.push_back({entry.key, without_quotes(trim(text)), origin});
  };
  if (entry.value.empty()) {
    out.push_back({.name = entry.key, .origin = origin});
  } else if (entry.value.kind == Tree::Kind::List &&
             options::is_repeatable(options::normalize_name(entry.key))) {
    for (const Tree& item : entry.value.items) add(item);
  } else {
    add(entry.value);
  }
}

void add_findings(const std::vector<options::Finding>& findings, Diagnostics& errors,
                  Diagnostics& warnings) {
  for (const auto& [level, origin, name, message] : findings) {
    (level == options::Level::Error ? errors : warnings)
        .add({.line = origin.line,
              .column = origin.column,
              .key = origin.file.empty() ? "galera.settings." + name : name,
              .message = message,
              .file = origin.file});
  }
}

}  // namespace

void read_options(Section& galera, Diagnostics& warnings, const options::FileSource& files,
                  Config& config) {
  options::RelatedKeys keys{.has_buffer_pool = config.galera.buffer_pool.count > 0,
                            .has_gcache = config.galera.gcache.count > 0};
  if (const auto& binlog = config.backup.binlog; binlog.enabled)
    keys.archived_binlog_limit = binlog.max_local_size;
  const Settings declared = galera_settings(config);
  const std::string unreplicated_writes = galera.read_choice(declared, "unreplicated_writes");
  config.galera.converts_tables = unreplicated_writes == "convert";
  if (unreplicated_writes == "allow") keys.wsrep_mode = "";
  if (unreplicated_writes == "convert") keys.wsrep_mode = protocol::kConvertingWsrepMode;
  keys.lan_timers = galera.read_choice(declared, "timers") == "lan";
  keys.single_writer = config.client.single_writer;
  options::OptionFile written = read_config_file(galera, files, config);
  if (const Tree* settings = galera.find("settings")) {
    if (settings->kind != Tree::Kind::Map) {
      galera.add_error(*settings, "settings",
                       "expected a map of MariaDB options, such as {max_connections: 400}");
    }
    for (const Entry& entry : settings->entries) read_setting(galera, entry, written.options);
  }
  options::Resolved resolved = options::resolve(written.options, keys);
  add_findings(written.findings, galera.errors(), warnings);
  add_findings(resolved.findings, galera.errors(), warnings);
  config.galera.settings = std::move(resolved.lines);
}

}  // namespace skep::coordinator::config
