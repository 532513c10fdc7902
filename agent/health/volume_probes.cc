#include "agent/health/volume_probes.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "agent/clients/database.h"
#include "agent/datadir/set_aside.h"
#include "agent/effects/limits.h"
#include "agent/effects/results.h"
#include "common/strings.h"

namespace skep::agent {
namespace {

constexpr Duration kDiskInterval{60'000};

/// Returns whether the usage of the mysql volume has grown by more than 5 %.
bool has_data_grown(const Disks& before, const Disks& after) {
  if (!before.volumes.contains("mysql") || !after.volumes.contains("mysql")) return false;
  const std::uint64_t used = before.volumes.at("mysql").used.count;
  return after.volumes.at("mysql").used.count > used + used / 20;
}

protocol::Volume read_volume(std::string_view size, std::string_view used,
                             std::string_view available) {
  const auto bytes = [](std::string_view cell) {
    return Bytes{parse_integer<std::uint64_t>(cell).value_or(0)};
  };
  protocol::Volume volume{.size = bytes(size), .used = bytes(used)};
  const Bytes unused = volume.available();
  volume.reserved = {unused.count - std::min(unused, bytes(available)).count};
  return volume;
}

/// Every start of the member triggers the probe as well.
constexpr Duration kSetAsideInterval{60'000};
/// While the operator may acknowledge or delete a copy, or the volume may not be mounted yet.
constexpr Duration kSetAsideRecheck{5'000};

constexpr Duration kSstProcessInterval{2'000};

}  // namespace

Disks read_disks(const EffectResult& result) {
  const auto tool = as<ToolResult>(result);
  if (!tool || tool->status != 0) return {};
  Disks found;
  std::string_view rest = tool->out;
  rest.remove_prefix(std::min(rest.size(), rest.find('\n') + 1));  // Skip the heading.
  for (const char* name : {"docker", "mysql", "system"}) {
    std::string_view line = rest.substr(0, rest.find('\n'));
    rest.remove_prefix(std::min(rest.size(), line.size() + 1));
    std::vector<std::string_view> cells;
    while (!line.empty()) {
      const std::string_view cell = line.substr(0, line.find(' '));
      line.remove_prefix(std::min(line.size(), cell.size() + 1));
      if (!cell.empty()) cells.push_back(cell);
    }
    if (cells.empty()) continue;
    const auto percent =
        parse_integer<std::uint32_t>(cells.back().substr(0, cells.back().find('%'))).value_or(101);
    if (percent <= 100) found.percent[name] = percent;
    if (cells.size() == 4) found.volumes[name] = read_volume(cells[0], cells[1], cells[2]);
  }
  return found;
}

bool DiskProbe::enabled(const HealthState& state) const {
  return state.prepared();
}

Effect DiskProbe::request(const HealthState& state) const {
  const auto& disk = state.context.spec.disk;
  return RunTool{.argv = {"df", "-B1", "--output=size,used,avail,pcent", disk.docker_path,
                          disk.mysql_path, "/var/lib/skep"},
                 .timeout = kQuickLaneTimeout};
}

Duration DiskProbe::on_result(const EffectResult& result, HealthState& state, Tick now) const {
  Disks disks = read_disks(result);
  // The data is measured rarely, but the coordinator compares it with the disks of joiners.
  if (state.member.answered && has_data_grown(state.disks, disks))
    state.schedule(ProbeId::DataDirectory, now);
  // Keep the last figures if df times out on a busy disk: the volume may still be full.
  if (!disks.percent.empty()) state.disks = std::move(disks);
  return kDiskInterval;
}

bool SetAsideProbe::enabled(const HealthState& /*state*/) const {
  return true;
}

Effect SetAsideProbe::request(const HealthState& state) const {
  return ListDirectory{.path = state.context.spec.disk.mysql_path};
}

Duration SetAsideProbe::on_result(const EffectResult& result, HealthState& state,
                                  Tick /*now*/) const {
  // A failed listing is no acknowledgement.
  if (const auto volume = as<DirectoryListing>(result); volume && volume->names) {
    state.set_aside = datadir::find_set_aside(state.context.spec, *volume->names);
  }
  return state.set_aside.empty() && state.prepared() ? kSetAsideInterval : kSetAsideRecheck;
}

bool read_transfer_runs(const EffectResult& result) {
  const auto body = http_body(result);
  return body && *body && (*body)->find("wsrep_sst_") != std::string::npos;
}

bool TransferProbe::enabled(const HealthState& state) const {
  return !state.arbitrator() && state.member_expected() && state.running() &&
         !state.run.sql_error && !state.member.answered;
}

Effect TransferProbe::request(const HealthState& state) const {
  const std::string name = database::container_name(state.context.spec);
  return CallDocker{.method = "GET", .path = "/containers/" + name + "/top"};
}

Duration TransferProbe::on_result(const EffectResult& result, HealthState& state,
                                  Tick /*now*/) const {
  state.run.sst_process = read_transfer_runs(result);
  return kSstProcessInterval;
}

}  // namespace skep::agent
