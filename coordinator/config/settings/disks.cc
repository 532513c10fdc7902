// Declares the section `disks`.

#include "coordinator/config/settings/tables.h"

namespace skep::coordinator::config {
namespace {

std::string docker_share_text(const protocol::DiskSpec& disk) {
  return disk.docker.count == 0 ? std::to_string(disk.docker_percent) + "%"
                                : exact_size(disk.docker);
}

PlanValues tang_entries(const protocol::EncryptionSpec& encryption) {
  PlanValues entries;
  for (const auto& [url, thumbprint] : encryption.tang) entries[url] = {.text = thumbprint};
  return entries;
}

}  // namespace

Settings disk_settings(Config& config) {
  protocol::DiskSpec& disk = config.disk;
  return {
      {.key = "disks",
       .type = Type::Section,
       .description =
           "The layout and file system apply when a disk is first formatted, and sizes also when "
           "it is enlarged. You can enlarge a disk while it is in use, and the agent extends the "
           "volumes within 30 seconds. A volume with a fixed size grows up to that size. MariaDB "
           "gets the remaining new space, or Docker if only `mysql` is fixed. Volumes never "
           "shrink.",
       .starter = "How each node's data disk is divided. Choose this before the first `skep up`."},
      // The playground's disks are too small for the initial value.
      {.key = "disks.docker",
       .type = Type::Text,
       .shown = docker_share_text(disk),
       .apply = ApplyBy::NewSpace,
       .description = "The space for Docker, as a size or as 10% to 90% of the disk.",
       .examples = {"40GiB"},
       .schema = R"({"pattern": "^[0-9]+(%| *([KMGT]i?)?B)$"})",
       .starter = "space for Docker: a size, or a percentage of the disk",
       .initial = config.capabilities.on_this_computer ? nullptr : "10GiB"},
      {.key = "disks.layout",
       .type = Type::Choice,
       .choices = {"automatic", "lvm", "plain"},
       .member = &disk.layout,
       .apply = ApplyBy::NewDisk,
       .description = "`automatic` uses LVM if the kernel has device-mapper.",
       .starter = "lvm or plain; automatic uses LVM if the kernel supports it"},
      {.key = "disks.file_system",
       .type = Type::Choice,
       .choices = {"automatic", "xfs", "btrfs"},
       .member = &disk.file_system,
       .apply = ApplyBy::NewDisk,
       .description =
           "`automatic` uses btrfs on Debian and Ubuntu and xfs elsewhere. Docker's packages for "
           "Enterprise Linux do not support btrfs.",
       .starter = "btrfs on Debian and Ubuntu, xfs on Enterprise Linux"},
      {.key = "disks.mysql",
       .type = Type::Size,
       .range = at_least(mib(512)),
       .member = &disk.mysql,
       .apply = ApplyBy::NewSpace,
       .description = "The space for MariaDB.",
       .computed_default = "the rest of the disk",
       .examples = {"20GiB"},
       .starter = "by default MariaDB gets the rest of the disk"},
      {.key = "disks.data_path",
       .type = Type::Text,
       .shown = disk.mysql_path,
       .apply = ApplyBy::RestartMariaDb,
       .description = "The mount point of MariaDB's volume.",
       .examples = {"/srv/mysql"},
       .schema = R"({"pattern": "^/"})",
       .starter = ""},
      {.key = "disks.erase_random",
       .type = Type::Flag,
       .member = &disk.erase_random,
       .apply = ApplyBy::NewDisk,
       .description =
           "If `true`, a new node also takes a disk for empty if it has no signature and reads "
           "as random bytes throughout, as a new encrypted cloud volume does. **Encrypted data "
           "without a header, such as plain dm-crypt, looks the same and would be erased.** If "
           "the host has several disks without a signature, the node's `disk` must be a stable "
           "path.",
       .starter = "true also takes a disk of random bytes for an empty one"},
      {.key = "disks.encryption",
       .type = Type::Choice,
       .choices = {"none", "system-disk", "tang"},
       .member = &disk.encryption.mode,
       .apply = ApplyBy::EncryptDisk,
       .description =
           "Encrypts the data disks with LUKS2, and says where a node gets its key at boot. A key "
           "on the `system-disk` protects a data disk that is discarded. With `tang`, a stolen "
           "machine stays locked too. It needs LVM, and so a kernel with device-mapper.",
       .starter = "system-disk or tang encrypts the data disks"},
      {.key = "disks.tang",
       .type = Type::Map,
       .entries = tang_entries(disk.encryption),
       .description =
           "For `encryption: tang`: maps the URL of each Tang server to the thumbprint that "
           "`tang-show-keys` prints on it. Any one of them unlocks a disk.",
       .examples = {"{\"http://10.0.8.5\": 9GB4K0XsXQ3r7lJm1uYw5ZcTnVd2HaEeRf6iOpL8kMs}"},
       .schema = R"({"additionalProperties": {"type": "string"}})"},
      {.key = "disks.autodefrag",
       .type = Type::Flag,
       .member = &disk.autodefrag,
       .apply = ApplyBy::NextMount,
       .description =
           "Whether Docker's volume is mounted with this option. It needs `layout: lvm` and "
           "`file_system: btrfs`."},
  };
}

}  // namespace skep::coordinator::config
