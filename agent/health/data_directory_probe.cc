#include "agent/health/data_directory_probe.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>

#include "agent/clients/database.h"
#include "agent/effects/answers.h"
#include "agent/effects/limits.h"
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

}  // namespace

std::optional<DataFolder> read_data_folder(const Answer& answer) {
  const auto tool = as<ToolEnded>(answer);
  if (!tool || tool->out.empty()) return std::nullopt;
  DataFolder found;
  std::uint64_t logs = 0;
  bool whole = false;
  for (std::string_view rest = tool->out; !rest.empty();) {
    const std::string_view line = rest.substr(0, rest.find('\n'));
    rest.remove_prefix(std::min(rest.size(), line.size() + 1));
    if (line.ends_with("/sst_in_progress")) found.unfinished = true;
    const auto bytes = parse_integer<std::int64_t>(line.substr(0, line.find('\t'))).value_or(-1);
    whole = bytes >= 0;
    if (!whole) continue;
    if (is_binary_log(line)) logs += static_cast<std::uint64_t>(bytes);
    found.bytes = Bytes{static_cast<std::uint64_t>(bytes)};
  }
  found.bytes.count -= std::min(found.bytes.count, logs);
  if (!whole) return std::nullopt;
  return found;
}

bool DataDirectoryProbe::enabled(const HealthState& state) const {
  return state.member_expected() && state.running() && !state.run.sql_error;
}

Effect DataDirectoryProbe::request(const HealthState& state) const {
  return RunTool{.argv = {"du", "-a", "-b", "-d", "1", database::data_folder(state.context.spec)},
                 .deadline = kQuickDeadline};
}

Duration DataDirectoryProbe::on_result(const Answer& answer, HealthState& state, Tick now) const {
  if (const auto found = read_data_folder(answer)) {
    MemberRun& run = state.run;
    run.sst_marker = found->unfinished;
    if (!run.data_changed_at || found->bytes != run.data_size) run.data_changed_at = now;
    run.data_size = found->bytes;
  }
  return state.member.answered ? kDataSizeInterval : kSstProgressInterval;
}

}  // namespace skep::agent
