// Declares the section `engine`.

#include "coordinator/config/settings/tables.h"
#include "protocol/spec/daemon_keys.h"

namespace skep::coordinator::config {
namespace {

PlanValues engine_version_entries(const protocol::PackagesSpec& packages) {
  PlanValues entries;
  for (const auto& [system, version] : packages.engine_versions)
    entries[system] = {ApplyBy::ReplaceDocker, version};
  return entries;
}

PlanValues daemon_entries(const protocol::EngineSpec& engine) {
  PlanValues entries;
  for (const auto& [key, value] : engine.settings) {
    const bool online = protocol::is_reloadable_daemon_key(key);
    entries[key] = {online ? ApplyBy::Online : ApplyBy::RestartDocker, value};
  }
  return entries;
}

}  // namespace

Settings engine_settings(Config& config) {
  protocol::EngineSpec& engine = config.engine;
  return {
      {.key = "engine",
       .type = Type::Section,
       .description = "Settings of the Docker daemon.",
       .starter = "The Docker daemon."},
      {.key = "engine.version",
       .type = Type::Map,
       .entries = engine_version_entries(config.packages),
       .description =
           "Docker's version, such as 27.5.1, or a series, such as 27. A map such as {el9: 27, "
           "debian13: 26} sets it for each system. Nodes with another version change one at a "
           "time. Without it, the first nodes get the newest version, and later nodes get the "
           "same one.",
       .examples = {"27.5.1", "{el9: 27, debian13: 26}"},
       .schema = R"({
           "type": ["string", "number", "object"],
           "additionalProperties": {"type": ["string", "number"]}})",
       .starter = "the newest series that Skep has been tested with",
       // Debian and Ubuntu each have one series, and docker-ce for EL 7 has ended with 26. The
       // playground has its own packages.
       .initial = config.capabilities.on_this_computer ? nullptr : "{el8: 29, el9: 29, el10: 29}"},
      {.key = "engine.repository",
       .type = Type::Text,
       .shown = config.packages.engine_repository,
       .description =
           "The URL of a mirror of https://download.docker.com. If it is set, new Debian and "
           "Ubuntu nodes get docker-ce from it instead of the distribution's docker.io.",
       .examples = {"https://mirror.example.com/docker"},
       .schema = R"({"pattern": "^(https?|file)://"})",
       .starter = "a mirror of download.docker.com"},
      {.key = "engine.repository_key",
       .type = Type::Text,
       .shown = config.packages.engine_repository_key,
       .description =
           "The URL of the key that signs the repository, in ASCII armor. Signatures are always "
           "checked.",
       .computed_default = "the file gpg on the mirror",
       .examples = {"https://mirror.example.com/docker/gpg"},
       .schema = R"({"pattern": "^(https?|file)://"})"},
      {.key = "engine.storage_driver",
       .type = Type::Choice,
       .choices = {"automatic", "btrfs", "overlay2", "devicemapper"},
       .member = &config.disk.storage_driver,
       .apply = ApplyBy::EmptyDocker,
       .description =
           "`automatic` uses btrfs on that file system and overlay2 on xfs. devicemapper uses an "
           "LVM thin pool, and needs Docker 24 or older. An existing node keeps its driver until "
           "`skep replace` or, if its disk suits the new one, `skep rebuild`.",
       .starter = "btrfs, overlay2 or devicemapper"},
      {.key = "engine.log_max_size",
       .type = Type::Text,
       .shown = engine.log_max_size,
       .apply = ApplyBy::RestartDocker,
       .description = "The size of each container log file.",
       .examples = {"50m"},
       .schema = R"({"pattern": "^[0-9]+[kmg]$"})",
       .starter = "size of each container log file"},
      {.key = "engine.log_max_file",
       .type = Type::Number,
       .range = {1, 1000},
       .member = &engine.log_max_file,
       .apply = ApplyBy::RestartDocker,
       .description = "The number of log files for each container.",
       .starter = "number of log files for each container"},
      {.key = "engine.labels",
       .type = Type::List,
       .member = &engine.labels,
       .description = "A list of daemon labels, such as dc=tor01.",
       .examples = {"[dc=tor01]"},
       .starter = ""},
      {.key = "engine.insecure_registries",
       .type = Type::List,
       .member = &engine.insecure_registries,
       .description = "A list of registries (host:port) that may be used without TLS.",
       .examples = {"[r.example.com:5000]"},
       .starter = "registries without TLS"},
      {.key = "engine.settings",
       .type = Type::Map,
       .entries = daemon_entries(engine),
       .description =
           "Further keys of daemon.json, as in `dockerd`(8), such as registry-mirrors. They "
           "override the keys that a host had before Skep, which are otherwise kept. Unknown "
           "keys, and those that Skep or swarm mode depend on, are errors. If Docker rejects a "
           "value, it keeps its previous settings.",
       .examples = {"{max-concurrent-downloads: 3}"},
       .starter = "further keys of daemon.json"},
  };
}

}  // namespace skep::coordinator::config
