#include "agent/backup/jobs/stage.h"

#include <filesystem>
#include <thread>

#include "agent/backup/jobs/jobs.h"
#include "agent/backup/mariadb/backup_files.h"
#include "agent/backup/mariadb/tool_errors.h"
#include "agent/backup/repository/pipe_io.h"
#include "agent/clients/data_files.h"
#include "agent/clients/server_state.h"
#include "common/explanation.h"
#include "common/files.h"
#include "common/reasons/backup.h"
#include "common/reasons/operations.h"
#include "common/strings.h"
#include "protocol/mariadb/binlog_settings.h"

namespace skep::backup {
namespace {

constexpr int kMaxReadyChecks = 600;
constexpr Duration kReadyCheckInterval{100};

/// Every member gets this copy by SST, so an enabled event would run on all of them.
constexpr const char* kResetMemberState =
    "SET wsrep_on=OFF; SET GLOBAL gtid_slave_pos='';"
    "UPDATE mysql.event SET status='SLAVESIDE_DISABLED', created=created WHERE status='ENABLED';"
    "SHOW STATUS LIKE 'wsrep_ready'";

/// Without grastate.dat, Galera founds a cluster with a new UUID. MariaDB stores that in InnoDB and
/// in mysql.wsrep_cluster, which would otherwise still have the old one. It stores a GTID with it.
std::vector<std::string> new_cluster_options(protocol::SiteNumber site) {
  const protocol::BinlogIdentity identity = protocol::binlog_identity(site);
  return {"--wsrep-on",
          "--wsrep-provider=/usr/lib/libgalera_smm.so",
          "--wsrep-provider-options=gcache.size=4M",
          "--wsrep-cluster-address=gcomm://",
          "--wsrep-node-address=127.0.0.1",
          "--wsrep-gtid-domain-id=" + std::to_string(identity.domain),
          "--server-id=" + std::to_string(identity.server_id),
          "--binlog-format=ROW"};
}

Result<void> found_new_cluster(RestoredCopy& copy, protocol::SiteNumber site) {
  ASSIGN_OR_RETURN(auto server,
                   ScratchServer::start(*copy.container, *copy.scratch, new_cluster_options(site)));
  for (int check = 0; check < kMaxReadyChecks; ++check) {
    ASSIGN_OR_RETURN(const auto rows, server.query(kResetMemberState));
    if (!rows.empty() && contains(rows.front(), "ON")) return server.stop();
    std::this_thread::sleep_for(kReadyCheckInterval);
  }
  return tool_error("mariadbd", std::nullopt, "Galera did not become ready");
}

/// Reads the position as the member's start program will, but while the restore can still fail.
Result<protocol::Position> recover_new_position(RestoredCopy& copy, protocol::SiteNumber site) {
  auto argv = new_cluster_options(site);
  argv.insert(argv.begin(), {"mariadbd", "--wsrep-recover", "--log-error=/tmp/recover.log"});
  RETURN_IF_ERROR(copy.container->run(argv));
  ASSIGN_OR_RETURN(const auto log, read_file(copy.scratch->temporary() + "/recover.log"));
  const auto position = parse_galera_info(protocol::recovered_position_text(log.value_or("")));
  if (position && position->uuid != copy.result.position.value_or(protocol::Position{}).uuid)
    return *position;
  return damaged_backup("the restored copy did not get a new state UUID");
}

/// Removes what does not belong in a new data directory, and returns the size of the rest.
Result<Bytes> remove_leftovers(const std::string& directory) {
  Bytes size;
  std::error_code ec;
  std::filesystem::recursive_directory_iterator entry(directory, ec);
  while (!ec && entry != end(entry)) {
    // The directory of a schema can have any name.
    if (entry->symlink_status(ec).type() == std::filesystem::file_type::regular) {
      if (entry.depth() == 0 && is_leftover_file(entry->path().filename().string())) {
        std::filesystem::remove(*entry, ec);
      } else {
        size.count += entry->file_size(ec);
      }
    }
    if (!ec) entry.increment(ec);
  }
  if (ec) return Error{Code::Unavailable, directory + ": " + ec.message()};
  return size;
}

}  // namespace

Result<void> publish_copy(RestoredCopy& copy, protocol::SiteNumber site, const std::string& to) {
  RETURN_IF_ERROR(copy.server ? copy.server->stop() : Result<void>{});
  RETURN_IF_ERROR(found_new_cluster(copy, site));
  ASSIGN_OR_RETURN(const auto position, recover_new_position(copy, site));
  copy.server.reset();
  copy.container.reset();

  const std::string data = copy.scratch->data();
  ASSIGN_OR_RETURN(const auto size, remove_leftovers(data));
  copy.result.position = position;
  copy.result.data_size = size;
  ASSIGN_OR_RETURN(const auto series,
                   create_database_file(data + "/" + std::string(agent::database::kSeriesName),
                                        copy.result.series + "\n"));
  RETURN_IF_ERROR(sync_file_system(data));
  if (::rename(data.c_str(), to.c_str()) != 0) return errno_error(to);
  return sync_file_system(to);
}

Result<protocol::BackupJobResult> stage_restore(const JobContext& job) {
  job.progress("connecting", {}, {});
  ASSIGN_OR_RETURN(const auto catalog, job.repository.catalog());
  ASSIGN_OR_RETURN(const auto plan, plan_restore(job, catalog));
  const BackupRecord& backup = plan.backup;
  if (backup.series != job.request.server.value_or(job.settings.server).series) {
    return refusal(Reason::WrongImageSeries,
                   "backup " + backup.id() + " needs MariaDB " + backup.series,
                   {.fix = {"Set galera.version to " + backup.series + ", then restore again."}});
  }
  if (job.request.seeds_site && plan.gtid.empty()) {
    return refusal(Reason::BinlogGap, "backup " + backup.id() + " has no binlog position",
                   {.cause = "A replica could not tell where to continue after it.",
                    .fix = {"Run `skep backup create` on the primary, then try again."}});
  }

  const auto staged = job.settings.paths.volume + "/" + std::string(agent::database::kStagedName);
  std::error_code ignored;  // The rename fails if anything is left.
  std::filesystem::remove_all(staged, ignored);
  ASSIGN_OR_RETURN(auto copy, restore_to_plan(job, plan));
  if (job.request.checks_tables) {
    const auto checked = check_tables(job, copy);
    if (!checked) return findings_of(job).backup_failed(backup, checked.error());
  }
  job.progress("finishing", {}, {});
  const protocol::SiteNumber site = job.request.seeds_site.value_or(job.settings.site);
  const auto published = publish_copy(copy, site, staged);
  if (!published) return copy.scratch->explain(published.error());
  if (const OwnerRecord* owner = catalog.owner()) copy.result.owner = owner->cluster;
  return copy.result;
}

}  // namespace skep::backup
