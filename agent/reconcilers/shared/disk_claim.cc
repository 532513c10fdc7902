#include "agent/reconcilers/shared/disk_claim.h"

#include <fmt/compile.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <nlohmann/json.hpp>
#include <tuple>
#include <utility>

#include "agent/clients/json.h"
#include "agent/effects/results.h"

namespace skep::agent {
namespace {

using OrderedJson = nlohmann::ordered_json;
using protocol::FileSystem;
using protocol::Layout;
using protocol::StorageDriver;

constexpr int kVersion = 2;
constexpr std::array<const char*, 3> kProgressNames{"none", "started", "done"};
constexpr std::array<const char*, 3> kKeyKindNames{"recovery", "file", "tang"};

const char* name(FileSystem file_system) {
  return file_system == FileSystem::Btrfs ? "btrfs" : "xfs";
}

std::uint64_t fnv(std::string_view text, std::uint64_t hash) {
  constexpr std::uint64_t kPrime = 0x100000001b3;
  for (const char byte : text) hash = (hash ^ static_cast<unsigned char>(byte)) * kPrime;
  // FNV mixes the high bits of short inputs poorly, so apply the SplitMix64 finalizer.
  hash = (hash ^ (hash >> 30U)) * 0xbf58476d1ce4e5b9;
  hash = (hash ^ (hash >> 27U)) * 0x94d049bb133111eb;
  return hash ^ (hash >> 31U);
}

std::optional<std::map<std::string, Progress>> parse_steps(const JsonView& json) {
  std::map<std::string, Progress> steps;
  for (const auto& [step, value] : json.members()) {
    const auto at = std::ranges::find(kProgressNames, value.text());
    if (at == kProgressNames.end()) return std::nullopt;
    steps.emplace(step, static_cast<Progress>(at - kProgressNames.begin()));
  }
  return steps;
}

OrderedJson encode_key(const DiskKey& key) {
  OrderedJson json;
  json["slot"] = key.slot;
  json["kind"] = kKeyKindNames[static_cast<std::size_t>(key.kind)];
  json["id"] = key.id;
  if (key.kind != DiskKey::Kind::Tang) return json;
  json["url"] = key.url;
  json["thumbprint"] = key.thumbprint;
  return json;
}

std::optional<std::vector<DiskKey>> parse_keys(const JsonView& json) {
  std::vector<DiskKey> keys;
  for (const JsonView& key : json.elements()) {
    const auto kind = std::ranges::find(kKeyKindNames, key["kind"].text());
    const auto slot = key["slot"].number();
    if (kind == kKeyKindNames.end() || !slot) return std::nullopt;
    keys.push_back({.slot = static_cast<int>(*slot),
                    .kind = static_cast<DiskKey::Kind>(kind - kKeyKindNames.begin()),
                    .id = key["id"].text(),
                    .url = key["url"].text(),
                    .thumbprint = key["thumbprint"].text()});
  }
  return keys;
}

}  // namespace

bool has_our_signature(const Claim& claim, const Disk& disk) {
  const PlannedVolume volume = planned_volumes(claim, disk.device).front();
  const bool formatted = claim.layout == Layout::Plain && claim.step(volume.step) == Progress::Done;
  const std::string& id = formatted ? volume.uuid : claim.table_id;
  return !id.empty() && std::ranges::count(disk.signatures, id, &Signature::uuid) > 0;
}

Progress Claim::step(const std::string& step_name) const {
  const auto found = steps.find(step_name);
  return found == steps.end() ? Progress::None : found->second;
}

bool Claim::has_completed_step() const {
  return std::ranges::any_of(steps, [](const auto& step) { return step.second == Progress::Done; });
}

FileSystem choose_file_system(const protocol::DiskSpec& disk, const protocol::HostFacts& host) {
  if (disk.file_system != FileSystem::Automatic) return disk.file_system;
  return host.os_id == "debian" || host.os_id == "ubuntu" ? FileSystem::Btrfs : FileSystem::Xfs;
}

StorageDriver resolve_driver(StorageDriver driver, bool on_btrfs) {
  if (driver != StorageDriver::Automatic) return driver;
  return on_btrfs ? StorageDriver::Btrfs : StorageDriver::Overlay2;
}

std::string encode_claim(const Claim& claim) {
  OrderedJson json;
  json["format"] = kVersion;
  json["cluster"] = claim.cluster.value;
  json["node"] = claim.node.value;
  json["bus"] = claim.bus;
  json["serial"] = claim.serial;
  if (!claim.table_id.empty()) json["table_id"] = claim.table_id;
  json["size"] = claim.size.count;
  if (claim.grown_to.count != 0) json["grown_to"] = claim.grown_to.count;
  json["layout"] = claim.layout == Layout::Lvm ? "lvm" : "plain";
  json["file_system"] = name(claim.file_system);
  if (claim.storage_driver != StorageDriver::Automatic)
    json["storage_driver"] = protocol::to_string(claim.storage_driver);
  json["approved"] = claim.approved;
  if (claim.random) json["random"] = true;
  if (claim.encrypted) json["encrypted"] = true;
  for (const DiskKey& key : claim.keys) json["keys"].push_back(encode_key(key));
  if (claim.unwiped) json["unwiped"] = claim.unwiped->count;
  // Never read back. They let the operator compare the claim with the output of blkid.
  json["uuids"] = OrderedJson::object();
  for (const auto& volume : planned_volumes(claim, "")) json["uuids"][volume.step] = volume.uuid;
  json["steps"] = OrderedJson::object();
  for (const auto& [step, progress] : claim.steps) {
    json["steps"][step] = kProgressNames[static_cast<std::size_t>(progress)];
  }
  return json.dump(2, ' ', false, OrderedJson::error_handler_t::replace) + "\n";
}

Result<Claim> decode_claim(std::string_view text) {
  const JsonDocument document(text);
  const JsonView json = document.root();
  const auto bad = [](const char* what) {
    return Error{Code::Corrupt, std::string(kClaimPath) + ": " + what};
  };
  if (!json.is_object()) return bad("not a JSON object");
  if (json["format"].number() != kVersion) return bad("unsupported format version");
  for (const char* key : {"cluster", "node", "bus", "serial"}) {
    if (!json[key].is_text()) return bad("missing or invalid disk identity");
  }
  const std::int64_t size = json["size"].number().value_or(-1);
  if (size < 0) return bad("missing or invalid disk identity");
  const std::string layout = json["layout"].text();
  const std::string file_system = json["file_system"].text();
  if (layout != "lvm" && layout != "plain") return bad("unknown layout");
  if (file_system != "btrfs" && file_system != "xfs") return bad("unknown file system");
  auto steps = parse_steps(json["steps"]);
  if (!steps) return bad("invalid steps");
  auto keys = parse_keys(json["keys"]);
  if (!keys) return bad("invalid keys");
  Claim claim;
  claim.cluster = ClusterId(json["cluster"].text());
  claim.node = NodeId(json["node"].text());
  claim.bus = json["bus"].text();
  claim.serial = json["serial"].text();
  claim.table_id = json["table_id"].text();
  claim.size = {static_cast<std::uint64_t>(size)};
  claim.grown_to = {static_cast<std::uint64_t>(json["grown_to"].number().value_or(0))};
  claim.layout = layout == "lvm" ? Layout::Lvm : Layout::Plain;
  claim.file_system = file_system == "btrfs" ? FileSystem::Btrfs : FileSystem::Xfs;
  if (const JsonView driver = json["storage_driver"]; driver.is_text()) {
    const auto known = protocol::parse_enum<StorageDriver>(driver.text());
    if (!known) return bad("unknown storage driver");
    claim.storage_driver = *known;
  }
  claim.approved = json["approved"].flag().value_or(false);
  claim.random = json["random"].flag().value_or(false);
  claim.steps = std::move(*steps);
  claim.encrypted = json["encrypted"].flag().value_or(false);
  claim.keys = std::move(*keys);
  if (const auto unwiped = json["unwiped"].number())
    claim.unwiped = Bytes{static_cast<std::uint64_t>(*unwiped)};
  return claim;
}

ReadFile probe_claim() {
  return {.path = kClaimPath};
}

Result<std::optional<Claim>> claim_from_result(const EffectResult& result) {
  ASSIGN_OR_RETURN(auto read, file_text(result));
  if (!read) return std::optional<Claim>{};
  ASSIGN_OR_RETURN(auto claim, decode_claim(*read));
  return std::optional<Claim>(std::move(claim));
}

ReplaceFile write_claim(const Claim& claim) {
  return {.path = kClaimPath, .text = encode_claim(claim), .mode = 0600};
}

Change record_step(const Claim& claim, const std::string& step, Progress progress) {
  Claim next = claim;
  next.steps[step] = progress;
  return {.description = "record disk step \"" + step + "\" as " +
                         kProgressNames[static_cast<std::size_t>(progress)],
          .effect = write_claim(next)};
}

bool is_claimed(const Claim& claim, const Disk& disk) {
  const bool grew = claim.has_completed_step() && disk.size > claim.size;
  if ((claim.size != disk.size && !grew) || claim.serial != disk.serial) return false;
  return !claim.serial.empty() || claim.bus == disk.bus || has_our_signature(claim, disk);
}

const Disk* claimed_disk(const Claim& claim, const std::vector<Disk>& disks) {
  // NVMe namespaces and LUNs can share a serial number, and a clone has the same signature.
  const auto similarity = [&claim](const Disk& disk) {
    return std::tuple(has_our_signature(claim, disk), disk.size == claim.size,
                      disk.bus == claim.bus);
  };
  const Disk* found = nullptr;
  for (const Disk& disk : disks) {
    if (!is_claimed(claim, disk)) continue;
    if (found == nullptr || similarity(disk) > similarity(*found)) found = &disk;
  }
  return found;
}

std::string first_partition(const std::string& device) {
  const bool digit = !device.empty() && std::isdigit(static_cast<unsigned char>(device.back()));
  return device + (digit ? "p1" : "1");
}

std::string physical_volume(const Claim& claim, const std::string& device) {
  return claim.encrypted ? std::string("/dev/mapper/") + kCryptName : first_partition(device);
}

std::vector<PlannedVolume> planned_volumes(const Claim& claim, const std::string& device) {
  const auto volume = [&](const std::string& step, const std::string& where) {
    return PlannedVolume{.step = step,
                         .device = where,
                         .type = name(claim.file_system),
                         .uuid = planned_uuid(claim.cluster, claim.node, step),
                         .label = "skep-" + step};  // XFS allows 12 characters
  };
  if (claim.layout == Layout::Plain) return {volume("disk", device)};
  const std::string group = std::string("/dev/") + kVolumeGroup + "/";
  return {volume("docker", group + "docker"), volume("mysql", group + "mysql")};
}

std::string planned_uuid(const ClusterId& cluster, const NodeId& node, std::string_view step) {
  const std::string seed = cluster.value + "/" + node.value + "/" + std::string(step);
  // Any two distinct initial values work.
  std::uint64_t high = fnv(seed, 0xcbf29ce484222325);
  std::uint64_t low = fnv(seed, 0x9ae16a3b2f90404f);
  high = (high & ~0xf000ULL) | 0x8000ULL;
  low = (low & ~(3ULL << 62U)) | (2ULL << 62U);
  return fmt::format(FMT_COMPILE("{:08x}-{:04x}-{:04x}-{:04x}-{:012x}"), high >> 32U,
                     (high >> 16U) & 0xffffU, high & 0xffffU, low >> 48U, low & 0xffffffffffffULL);
}

bool has_file_system(const Disk& disk, const std::string& type, const std::string& uuid) {
  return std::ranges::any_of(disk.signatures, [&](const Signature& signature) {
    return signature.type == type && signature.uuid == uuid && !signature.unfinished;
  });
}

bool is_eligible(const Disk& disk) {
  return !disk.in_use && !disk.read_only && disk.size >= kMinDiskSize;
}

std::string erase_disk_hint(const NodeId& node, const std::string& device) {
  // On a terminal, blkdiscard (util-linux 2.36 and later) needs --force for a disk with a
  // signature, but --force would also erase a disk in use. Redirecting stdin avoids it.
  return "If its data is not needed, erase the disk: skep ssh " + node.value +
         " -- blkdiscard --zeroout " + device + " </dev/null";
}

std::string release_disk_hint(const NodeId& node) {
  return "If a volume group is using the disk, deactivate it: skep ssh " + node.value +
         " -- vgchange --activate n";
}

std::vector<std::string> start_over_hints(const NodeId& node, const std::string& group,
                                          bool in_use) {
  std::vector<std::string> steps;
  if (!group.empty()) {
    steps.push_back("Unmount the volumes, then deactivate them: skep ssh " + node.value +
                    " -- vgchange --activate n " + group);
  } else if (in_use) {
    steps.push_back(release_disk_hint(node));
  }
  steps.push_back(erase_disk_hint(node, "DISK"));
  steps.push_back("Then approve the disk: skep disk give " + node.value + " DISK");
  return steps;
}

std::string describe(const Disk& disk) {
  std::string out = disk.device + "  " + skep::format_bytes(disk.size);
  if (!disk.serial.empty()) out += "  serial " + disk.serial;
  for (const auto& signature : disk.signatures) out += "  " + describe(signature);
  if (!disk.partitions.empty()) {
    out += "  " + std::to_string(disk.partitions.size()) +
           (disk.partitions.size() == 1 ? " partition" : " partitions");
  }
  if (disk.in_use) out += "  in use";
  if (disk.read_only) out += "  read-only";
  return out;
}

}  // namespace skep::agent
