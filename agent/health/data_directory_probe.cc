#include "agent/health/data_directory_probe.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>

#include "agent/clients/database.h"
#include "agent/effects/limits.h"
#include "agent/effects/results.h"
#include "common/strings.h"

namespace skep::agent {
namespace {

constexpr Duration kDataSizeInterval{600'000};
constexpr Duration kSstProgressInterval{2'000};

/// "db-bin.000017".
bool is_binary_log(std::string_view name) {
  constexpr std::size_t kDigits = 6;
  const std::size_t dot = name.rfind('.');
  return dot != std::string_view::npos && name.size() - dot > kDigits &&
         name.find_first_not_of("0123456789", dot + 1) == std::string_view::npos;
}

/// The write-set cache, the redo log and temporary tables take hundreds of MiB on an empty server.
bool is_preallocated_file(std::string_view name) {
  return name.ends_with("/galera.cache") || name.ends_with("/ib_logfile0") ||
         name.ends_with("/ibtmp1");
}

/// Write sets that do not fit in galera.cache. A joiner collects them during its SST.
bool is_gcache_page(std::string_view name) {
  return name.find("/gcache.page.") != std::string_view::npos;
}

bool is_galera_file(std::string_view name) {
  return is_gcache_page(name) || name.ends_with("/galera.cache") ||
         name.ends_with("/gvwstate.dat") || name.ends_with("/grastate.dat");
}

/// Returns the moving average of the growth per second. An SST first deletes the old files.
Bytes payload_rate(const MemberRun& run, Bytes payload, Tick now) {
  constexpr std::uint64_t kAveragedSamples = 4;
  if (run.payload_size.count == 0 || payload < run.payload_size) return {};
  if (!run.data_measured_at || now <= *run.data_measured_at) return {};
  const auto elapsed_ms = static_cast<std::uint64_t>((now - *run.data_measured_at).count());
  const std::uint64_t rate = (payload.count - run.payload_size.count) * 1'000 / elapsed_ms;
  if (run.payload_rate.count == 0) return {rate};
  return {(run.payload_rate.count * (kAveragedSamples - 1) + rate) / kAveragedSamples};
}

}  // namespace

std::optional<DataDirectoryUsage> read_data_directory(const EffectResult& result) {
  const auto tool = as<ToolResult>(result);
  if (!tool || tool->out.empty()) return std::nullopt;
  DataDirectoryUsage found;
  std::uint64_t logs = 0;
  std::uint64_t preallocated = 0;
  bool has_total = false;
  for (std::string_view rest = tool->out; !rest.empty();) {
    const std::string_view line = rest.substr(0, rest.find('\n'));
    rest.remove_prefix(std::min(rest.size(), line.size() + 1));
    if (line.ends_with("/sst_in_progress")) found.sst_in_progress = true;
    if (line.ends_with("/.sst")) found.receiving = true;
    const auto bytes = parse_integer<std::int64_t>(line.substr(0, line.find('\t'))).value_or(-1);
    has_total = bytes >= 0;
    if (!has_total) continue;
    if (is_binary_log(line) || is_gcache_page(line)) logs += static_cast<std::uint64_t>(bytes);
    if (is_preallocated_file(line)) preallocated += static_cast<std::uint64_t>(bytes);
    found.bytes = Bytes{static_cast<std::uint64_t>(bytes)};
    if (rest.empty() || is_galera_file(line)) continue;
    const auto modified = parse_integer<std::int64_t>(text_between(line, "\t", "\t"));
    found.modified = std::max(found.modified, modified.value_or(0));
  }
  found.bytes.count -= std::min(found.bytes.count, logs);
  found.payload = {found.bytes.count - std::min(found.bytes.count, preallocated)};
  if (!has_total) return std::nullopt;
  return found;
}

bool DataDirectoryProbe::enabled(const HealthState& state) const {
  return !state.arbitrator() && state.member_expected() && state.running() && !state.run.sql_error;
}

Effect DataDirectoryProbe::request(const HealthState& state) const {
  return RunTool{.argv = {"du", "-a", "-b", "-d", "1", "--time", "--time-style=+%s",
                          database::data_directory(state.context.spec)},
                 .timeout = kQuickLaneTimeout};
}

Duration DataDirectoryProbe::on_result(const EffectResult& result, HealthState& state,
                                       Tick now) const {
  if (const auto found = read_data_directory(result)) {
    MemberRun& run = state.run;
    run.sst_marker = found->sst_in_progress;
    // Crash recovery and `mariadb-backup --prepare` write for a long time without adding data.
    const bool written = found->bytes != run.data_size || found->modified != run.data_modified;
    if (written || !run.data_changed_at) run.data_changed_at = now;
    run.data_modified = found->modified;
    run.data_size = found->bytes;
    // The SST script also runs before an IST. The old files of such a joiner were not received.
    const Bytes payload = state.member.answered || found->receiving ? found->payload : Bytes{};
    run.payload_rate = payload_rate(run, payload, now);
    run.payload_size = payload;
    run.data_measured_at = now;
    if (found->receiving) state.schedule(ProbeId::Disk, now);  // An SST may fill the volume.
  }
  return state.member.answered ? kDataSizeInterval : kSstProgressInterval;
}

}  // namespace skep::agent
