#include "agent/backup/restic/setup.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/explanation.h"
#include "common/mountinfo.h"
#include "common/reasons/backup.h"
#include "common/strings.h"

namespace skep::backup {
namespace {

using protocol::RepositoryAccess;

/// Returns the name of the new file.
std::string add_restic_file(ResticSetup& setup, std::string content) {
  setup.files.emplace_back(std::move(content));
  return "fd/" + std::to_string(ResticSetup::kFirstFile + setup.files.size() - 1);
}

std::string encoded_variable(const RepositoryAccess& access, const std::string& name) {
  std::string encoded;
  if (!access.environment.contains(name)) return encoded;
  for (const char c : access.environment.at(name).reveal()) {
    encoded += fmt::format("%{:02X}", static_cast<unsigned char>(c));
  }
  return encoded;
}

/// restic hides the password of a URL in its messages.
std::string location_with_login(const RepositoryAccess& access) {
  std::string location = access.location;
  const std::string user = encoded_variable(access, "RESTIC_REST_USERNAME");
  if (!location.starts_with("rest:") || !contains(location, "://") || user.empty()) return location;
  return location.insert(location.find("://") + 3,
                         user + ":" + encoded_variable(access, "RESTIC_REST_PASSWORD") + "@");
}

void add_s3_access(ResticSetup& setup, const RepositoryAccess& access) {
  std::string credentials = "[default]\n";
  for (const auto& [name, value] : access.environment) {
    if (name.ends_with("_REGION")) {
      setup.environment.push_back(name + "=" + value.reveal());
    } else {
      credentials += fmt::format("{} = `{}`\n", to_lower(name), value.reveal());
    }
  }
  setup.environment.push_back("AWS_SHARED_CREDENTIALS_FILE=" + add_restic_file(setup, credentials));
  // The S3 library retries silently, in addition to restic.
  setup.argv.emplace_back("--option=s3.retries=1");
}

void add_sftp_access(ResticSetup& setup, const RepositoryAccess& access) {
  const std::string key = add_restic_file(setup, trim(access.ssh_key.reveal()) + "\n");
  const std::string known_hosts = add_restic_file(setup, access.known_hosts);
  setup.argv.push_back(fmt::format(
      "--option=sftp.args=-F /dev/null -i {} -oIdentitiesOnly=yes -oBatchMode=yes "
      "-oUserKnownHostsFile={} -oGlobalKnownHostsFile=/dev/null -oStrictHostKeyChecking=yes "
      "-oCheckHostIP=no -oUpdateHostKeys=no -oLogLevel=ERROR -oConnectTimeout=15 "
      "-oServerAliveInterval=5 -oServerAliveCountMax={}",
      key, known_hosts, std::max<std::int64_t>(3, setup.outage_limit / std::chrono::seconds(5))));
}

std::string many_connections_option(const std::string& location) {
  const std::string backend =
      location.starts_with('/') ? "local" : location.substr(0, location.find(':'));
  return "--option=" + backend + ".connections=32";
}

MountEntry mount_containing(const std::vector<MountEntry>& mounts, const std::string& path) {
  MountEntry best{.target = "/"};
  for (const MountEntry& mount : mounts) {
    if ((path + "/").starts_with(mount.target + "/") && mount.target.size() >= best.target.size()) {
      best = mount;
    }
  }
  return best;
}

}  // namespace

ResticSetup make_restic_setup(const protocol::BackupSettings& settings, Duration outage_limit,
                              ResticCache cache) {
  const RepositoryAccess& access = settings.backup.repository;
  const std::string& bundle = settings.paths.bundle;
  ResticSetup setup{
      .argv = {bundle + "/lib/ld-linux-x86-64.so.2", "--library-path", bundle + "/lib",
               bundle + "/bin/restic", "--json", "--quiet", "--stuck-request-timeout=20s"},
      // The host's resolver modules do not match the bundled C library.
      .environment = {std::string("PATH=") + kResticSearchPath, "TZ=UTC", "GODEBUG=netdns=go"},
      .user = settings.user,
      .cache = settings.paths.cache,
      .many_connections = many_connections_option(access.location),
      .outage_limit = outage_limit};
  setup.argv.push_back("--repository-file=" + add_restic_file(setup, location_with_login(access)));
  setup.argv.push_back("--password-file=" + add_restic_file(setup, access.password.reveal()));
  if (!access.ca.empty()) setup.argv.push_back("--cacert=" + add_restic_file(setup, access.ca));
  if (access.location.starts_with("s3:")) add_s3_access(setup, access);
  if (access.location.starts_with("sftp:")) add_sftp_access(setup, access);
  for (const auto& [name, value] : settings.proxy_environment) {
    setup.environment.push_back(name + "=" + value.reveal());
  }
  if (setup.cache.empty()) {
    setup.argv.emplace_back("--no-cache");
  } else {
    const std::string directory =
        cache == ResticCache::Empty ? setup.cache + "/" + kEmptyCacheName : setup.cache;
    setup.argv.insert(setup.argv.end(), {"--cache-dir=" + directory, "--cleanup-cache"});
    setup.environment.push_back("TMPDIR=" + setup.cache);
  }
  return setup;
}

Result<void> check_own_mount(const std::string& path, const std::string& data_path,
                             std::string_view mountinfo) {
  const auto mounts = parse_mountinfo(mountinfo);
  const MountEntry mount = mount_containing(mounts, path);
  if (mount.target != "/" && mount.type != "tmpfs" &&
      mount.device_number != mount_containing(mounts, data_path).device_number) {
    return {};
  }
  return refusal(Reason::RepositoryNotMounted, "the backup repository is not mounted",
                 {.cause = "Backups on the node's own storage would be lost with the node.",
                  .evidence = {path + " is on the file system " + mount.target},
                  .fix = {"Mount the same share there on every data node."}});
}

}  // namespace skep::backup
