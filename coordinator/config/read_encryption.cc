// Reads and checks the keys of the section `disks` that concern encryption.

#include "coordinator/config/readers.h"

namespace skep::coordinator::config {
namespace {

void read_tang_servers(Section& disks, const Tree& servers, protocol::EncryptionSpec& encryption) {
  if (servers.kind != Tree::Kind::Map || servers.entries.size() > protocol::kMaxTangServers) {
    return disks.add_error(servers, "tang",
                           "expected a `URL: THUMBPRINT` line for each of at most " +
                               std::to_string(protocol::kMaxTangServers) + " servers");
  }
  for (const Entry& entry : servers.entries) {
    const std::string key = disks.full_key("tang." + entry.key);
    if (!protocol::is_tang_url(entry.key)) {
      disks.errors().add(entry.location, key,
                         "not a URL such as http://10.0.8.5:7500, without a final slash");
    } else if (!protocol::is_tang_thumbprint(entry.value.text)) {
      disks.errors().add(entry.location, key,
                         "expected the thumbprint that `tang-show-keys` prints on that server");
    }
    encryption.tang[entry.key] = entry.value.text;
  }
}

}  // namespace

void read_encryption(Section& disks, protocol::DiskSpec& disk) {
  using protocol::Encryption;
  const Encryption mode = disk.encryption.mode;
  const auto reject = [&](std::string message) {
    disks.add_error(*disks.find("encryption"), "encryption", std::move(message));
  };
  if (mode != Encryption::None && disk.layout == protocol::Layout::Plain)
    reject("needs LVM; remove disks.layout");
  const Tree* servers = disks.find("tang");
  if (servers != nullptr && mode != Encryption::Tang)
    return disks.add_error(*servers, "tang", "needs `encryption: tang`");
  if (mode != Encryption::Tang) return;
  if (servers == nullptr || (servers->kind == Tree::Kind::Map && servers->entries.empty()))
    return reject("`tang` needs at least one server in disks.tang");
  read_tang_servers(disks, *servers, disk.encryption);
}

}  // namespace skep::coordinator::config
