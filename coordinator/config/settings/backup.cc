// Declares the section `backup`.

#include <fmt/format.h>

#include "coordinator/config/period.h"
#include "coordinator/config/settings/tables.h"

namespace skep::coordinator::config {
namespace {

constexpr std::uint64_t kMaxKeptBackups = 1'000;

std::string interval_text(Duration interval) {
  return interval == Duration{0} ? "off" : "every " + format_period(interval);
}

std::string schedule_text(const protocol::BackupSchedule& schedule) {
  using std::chrono::days, std::chrono::hours, std::chrono::minutes;
  const bool daily = schedule.interval == days(1);
  if (!daily && schedule.interval != days(7)) return interval_text(schedule.interval);
  const auto day = static_cast<std::size_t>(schedule.offset / days(1));
  return fmt::format("{} {:02}:{:02}", daily ? "daily" : kScheduleDays[day],
                     schedule.offset % days(1) / hours(1), schedule.offset % hours(1) / minutes(1));
}

std::string repository_text(const std::string& repository) {
  return repository.empty() ? "backups/" : repository;
}

const char* backup_starter_comment(const ProviderCapabilities& provider) {
  if (provider.on_this_computer) {
    return "Backups. Without `repository`, they go to the directory backups/ beside this file. "
           "`backup: false` turns them off.";
  }
  return "Backups. THERE ARE NONE until you name a repository (S3, SFTP, REST or a mounted share). "
         "To do without, write `backup: false`.";
}

}  // namespace

Settings backup_settings(Config& config) {
  BackupConfig& backup = config.backup;
  const PruneConfig prune = backup.prune.value_or(PruneConfig{});
  const Settings table{
      {.key = "backup",
       .type = Type::Section,
       .shown = backup.declined ? "false" : "",
       .description =
           "Backups and the binlog archive. Without this section, the local provider uses the "
           "directory backups beside skep.yaml, and other clusters have no backups and a "
           "warning. `backup: false` turns backups off. `skep up` reads the files, and sends "
           "their contents to the data nodes.",
       .schema = R"({
           "type": ["object", "boolean", "null"],
           "not": {"const": true},
           "examples": [false]})",
       .starter = backup_starter_comment(config.capabilities)},
      {.key = "backup.repository",
       .type = Type::Text,
       .shown = repository_text(backup.repository),
       .description =
           "The location of a restic repository for this cluster alone: "
           "s3:https://HOST/BUCKET[/PREFIX], sftp:USER@HOST:PATH, sftp://USER@HOST:PORT/PATH, "
           "rest:https://HOST/PATH, or the absolute path of a share that every data node has "
           "mounted. An empty location is initialized.",
       .computed_default = "none, except on a playground",
       .examples = {"s3:https://s3.example.com/bucket", "sftp:user@host:/path", "/mnt/backups"},
       .schema = R"json({"pattern": "^(s3:|sftp:|rest:|/)"})json",
       .starter = ""},
      {.key = "backup.password_file",
       .type = Type::Text,
       .member = &backup.password_file,
       .description =
           "A file with the password that encrypts the repository. Nothing can be restored "
           "without it.",
       .computed_default = "backup.password beside skep.yaml, which `skep up` generates",
       .examples = {"my.password"},
       .starter = "by default Skep generates backup.password"},
      {.key = "backup.environment_file",
       .type = Type::Text,
       .shown = backup.environment_file,
       .description =
           "For S3 and REST: a file of NAME=VALUE lines. The names are AWS_ACCESS_KEY_ID, "
           "AWS_SECRET_ACCESS_KEY, AWS_SESSION_TOKEN, AWS_DEFAULT_REGION, RESTIC_REST_USERNAME "
           "and RESTIC_REST_PASSWORD.",
       .examples = {"backup.env"},
       .starter = "sets AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"},
      {.key = "backup.ca_file",
       .type = Type::Text,
       .shown = backup.ca_file,
       .description =
           "For S3 and REST: the CA certificate of the server, if the nodes do not trust it "
           "already."},
      {.key = "backup.ssh_key_file",
       .type = Type::Text,
       .shown = backup.ssh_key_file,
       .description = "Required for SFTP: a private key without a passphrase."},
      {.key = "backup.known_hosts_file",
       .type = Type::Text,
       .shown = backup.known_hosts_file,
       .description = "Required for SFTP: the server's host key."},
      {.key = "backup.append_only",
       .type = Type::Flag,
       .member = &backup.append_only,
       .description =
           "Set it to true if the server refuses deletions. The nodes then do not prune. `prune` "
           "implies it."},
      {.key = "backup.prune",
       .type = Type::Section,
       .description =
           "An address or a login for the same repository that may delete, and that no node "
           "gets. `skep serve` then prunes on its own computer, which must not be a node. On a "
           "playground, `prune: {}` makes its server append-only, and prunes in its directory.",
       .starter = "only this computer may delete backups"},
      {.key = "backup.prune.repository",
       .type = Type::Text,
       .shown = backup.prune ? repository_text(prune.repository) : "",
       .description = "Another address of the same repository.",
       .computed_default = "`backup.repository`",
       .examples = {"rest:https://backup.example.com:8001/vega"},
       .schema = R"json({"pattern": "^(s3:|sftp:|rest:|/)"})json"},
      {.key = "backup.prune.environment_file",
       .type = Type::Text,
       .shown = prune.environment_file,
       .description = "For S3 and REST: a file with the login that may delete.",
       .examples = {"prune.env"},
       .starter = ""},
      {.key = "backup.prune.ca_file",
       .type = Type::Text,
       .shown = prune.ca_file,
       .description = "For S3 and REST: the CA certificate of the server.",
       .computed_default = "`backup.ca_file`"},
      {.key = "backup.prune.ssh_key_file",
       .type = Type::Text,
       .shown = prune.ssh_key_file,
       .description = "Required for SFTP: a private key without a passphrase."},
      {.key = "backup.prune.known_hosts_file",
       .type = Type::Text,
       .shown = prune.known_hosts_file,
       .description = "Required for SFTP: the server's host key."},
      {.key = "backup.schedule",
       .type = Type::Text,
       .shown = schedule_text(backup.schedule),
       .description =
           "When backups are taken, in UTC: \"daily 02:00\", a day of the week such as \"sunday "
           "02:00\", hourly, an interval from \"every 1m\" to \"every 365d\", or off.",
       .examples = {"sunday 02:00", "hourly", "every 6h", "off"},
       .starter = "in UTC; or sunday 02:00, every 6h, off"},
      {.key = "backup.verify",
       .type = Type::Text,
       .shown = interval_text(backup.schedule.verify_interval),
       .description =
           "How often a backup is restored as a test: daily, weekly, \"every 3d\", or off. The "
           "archived binlogs are read back as often. `off` also turns `replay` off.",
       .default_spelling = "weekly",
       .examples = {"daily", "every 3d", "off"},
       .starter = "how often a backup is restored as a test"},
      {.key = "backup.replay",
       .type = Type::Flag,
       .member = &backup.replay,
       .description =
           "Whether every backup is rolled forward as a test: soon after it is made, and again "
           "up to the next backup. Each test restores the backup on the backup node.",
       .starter = "roll every backup forward through its binlogs, as a test"},
      {.key = "backup.keep",
       .type = Type::Section,
       .description = "How many backups stay. An omitted key keeps its default.",
       .starter = "how many backups stay"},
      {.key = "backup.keep.last",
       .type = Type::Number,
       .range = {1, kMaxKeptBackups},
       .member = &backup.keep.last,
       .description = "The number of most recent backups.",
       .starter = ""},
      {.key = "backup.keep.daily",
       .type = Type::Number,
       .range = {0, kMaxKeptBackups},
       .member = &backup.keep.daily,
       .description = "The number of days whose newest backup stays.",
       .starter = ""},
      {.key = "backup.keep.weekly",
       .type = Type::Number,
       .range = {0, kMaxKeptBackups},
       .member = &backup.keep.weekly,
       .description = "The number of weeks whose newest backup stays.",
       .starter = ""},
      {.key = "backup.keep.monthly",
       .type = Type::Number,
       .range = {0, kMaxKeptBackups},
       .member = &backup.keep.monthly,
       .description = "The number of months whose newest backup stays.",
       .starter = ""},
      {.key = "backup.binlog",
       .type = Type::Section,
       .description = "Point-in-time recovery.",
       .starter = ""},
      {.key = "backup.binlog.enabled",
       .type = Type::Flag,
       .member = &backup.binlog.enabled,
       .apply = ApplyBy::RestartMariaDb,
       .description = "Whether binlogs are written and archived, for point-in-time recovery."},
      {.key = "backup.binlog.keep",
       .type = Type::Period,
       .range = between(std::chrono::minutes(1), std::chrono::days(365)),
       .member = &backup.keep.binlogs,
       .description = "How far back every point in time stays restorable.",
       .examples = {"7d"},
       .starter = "how far back every point in time can be restored"},
      {.key = "backup.binlog.max_local_size",
       .type = Type::Size,
       .range = at_least(mib(64)),
       .member = &backup.binlog.max_local_size,
       .description =
           "The space for binlogs on each member. Those that are not archived yet may exceed it "
           "while 15% of the volume stays free.",
       .examples = {"4GiB"}},
  };
  return shown_if(backup.enabled, table);
}

}  // namespace skep::coordinator::config
