// Asks the storage reconcilers what they would decide, and checks the sizes.

#include <algorithm>

#include "agent/effects/results.h"
#include "agent/inspect/checks.h"
#include "agent/reconcilers/storage/driver/decide.h"
#include "agent/reconcilers/storage/mount/decide.h"
#include "agent/reconcilers/storage/partition/reconciler.h"
#include "common/reasons/commands.h"
#include "common/strings.h"
#include "protocol/spec/capacity.h"

namespace skep::agent::inspect {
namespace {

struct SpaceRequirement {
  const char* path;
  Bytes size;
  const char* purpose;
};

/// Directories on the same file system need the sum of their sizes.
constexpr SpaceRequirement kSystemSpace[] = {{"/opt", mib(64), "the agent"},
                                             {"/usr", mib(400), "packages"},
                                             {"/var/lib", mib(300), "delivered images"}};

struct DataDisk {
  Claim claim;
  Disk disk;
};

/// Returns the disk that the node has claimed or would claim.
Result<DataDisk> find_data_disk(const Host& host) {
  const partition::PartitionReconciler reconciler(host.context);
  const std::vector<EffectResult> results = host.observe(reconciler);
  ASSIGN_OR_RETURN(const auto decision, reconciler.decide(results));
  const auto facts = partition::read(results);
  std::optional<Claim> claim = facts->claim;
  const auto* change = std::get_if<Change>(&decision);
  if (const auto* file = change == nullptr ? nullptr : std::get_if<ReplaceFile>(&change->effect)) {
    if (auto written = decode_claim(file->text)) claim = std::move(*written);
  }
  const Disk* disk = claim ? claimed_disk(*claim, facts->disks) : nullptr;
  if (disk == nullptr) return Error{Code::Unavailable, "the disks changed during the check"};
  return DataDisk{*claim, *disk};
}

Result<void> check_mount_points(const Host& host, const DataDisk& data) {
  const mount::Paths paths{host.context.spec.disk.docker_path, host.context.spec.disk.mysql_path};
  ASSIGN_OR_RETURN(auto facts, mount::read(host.execute_all(mount::probes(paths))));
  facts.claim = data.claim;
  facts.device = data.disk.device;
  RETURN_IF_ERROR(mount::decide(facts, paths));
  for (const mount::MountPoint& point : mount::mount_points(facts, paths)) {
    RETURN_IF_ERROR(mount::check_not_in_use(facts, point));
  }
  return {};
}

Result<void> check_system_space(const Host& host) {
  RunTool df{.argv = {"df", "--block-size=1", "--output=avail,target"}};
  for (const SpaceRequirement& each : kSystemSpace) df.argv.emplace_back(each.path);
  const auto output = tool_output(host.execute(df));
  if (!output) return Error(output.error()).within("df");
  const std::vector<std::string> lines = split_lines(*output);
  std::map<std::string, Bytes> needed;
  std::vector<std::string> evidence;
  for (const auto& [path, size, purpose] : kSystemSpace)
    evidence.push_back(format_bytes(size) + " in " + path + " for " + purpose);
  for (std::size_t i = 0; i < std::size(kSystemSpace) && i + 1 < lines.size(); ++i) {
    const std::vector<std::string> columns = split_fields(lines[i + 1]);
    Bytes available;
    if (columns.size() < 2 || !parse_integer_into(columns[0], available.count)) continue;
    const std::string& mounted_on = columns[1];
    needed[mounted_on].count += kSystemSpace[i].size.count;
    if (available >= needed[mounted_on]) continue;
    return refusal(Reason::SystemDiskFull,
                   mounted_on + " has only " + format_bytes(available) + " free",
                   {"A new node needs this space outside its data disk.",
                    evidence,
                    {"Delete files on " + mounted_on + ", or enlarge it."}});
  }
  return {};
}

}  // namespace

CheckResults check_disks(const Host& host) {
  CheckResults results;
  if (const auto space = host.enrolled ? Result<void>{} : check_system_space(host); !space)
    results.push_back(from_error(Check::Disks, space.error()));
  const auto data = find_data_disk(host);
  if (!data) {
    results.push_back(from_error(Check::Disks, data.error()));
    return results;
  }
  results.push_back(protocol::check_disk_size(host.context.spec, host.context.host, data->disk.size,
                                              data->claim.layout));
  results.back().message.insert(0, data->disk.device + ": ");
  const auto suits = driver::check_layout(data->claim, host.context.spec.disk.storage_driver);
  if (!suits) results.push_back(from_error(Check::Disks, suits.error()));
  if (const auto mountable = check_mount_points(host, *data); !mountable)
    results.push_back(from_error(Check::Disks, mountable.error()));
  return results;
}

}  // namespace skep::agent::inspect
