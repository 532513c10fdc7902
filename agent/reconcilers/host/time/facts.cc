#include "agent/reconcilers/host/time/facts.h"

#include <cmath>
#include <cstdlib>

#include "agent/effects/results.h"
#include "common/strings.h"

namespace skep::agent::time {
namespace {

constexpr std::size_t kTimesync = 2;
constexpr std::size_t kProbeCount = std::size(kUnits) + 1;
/// Source: systemd-timesyncd(8). Its offset is only on D-Bus, where Debian's SELinux policy drops
/// the answer to a service. It is not needed, because that daemon steps any large offset at once.
constexpr const char* kTimesyncMark = "/run/systemd/timesync/synchronized";

std::optional<double> parse_double(const std::string& text) {
  char* end = nullptr;
  const double value = std::strtod(text.c_str(), &end);
  if (end == text.c_str() || *end != '\0' || !std::isfinite(value)) return std::nullopt;
  return value;
}

Duration rounded(double milliseconds) {
  // Clamp to about a year, so that the conversion cannot overflow.
  constexpr double kMaxMilliseconds = 3.2e10;
  const double value = std::max(-kMaxMilliseconds, std::min(kMaxMilliseconds, milliseconds));
  return Duration(std::llround(value));
}

}  // namespace

std::vector<Effect> probes() {
  std::vector<Effect> effects;
  for (const char* unit : kUnits) effects.push_back(InspectUnit{.unit = unit});
  effects.push_back(probe_consul_data());
  return effects;
}

std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) {
  for (std::size_t i = 0; i < std::size(kUnits); ++i) {
    const auto unit = as<UnitStatus>(results[i]);
    if (!unit || unit->active != "active") continue;
    if (i == kTimesync) return {ReadFile{.path = kTimesyncMark}};
    return {RunTool{.argv = {"chronyc", "-c", "tracking"}}};
  }
  return {};
}

Result<std::optional<Duration>> parse_tracking(std::string_view csv) {
  // Field 5 is the offset of the system time in seconds, and the last field is the leap status.
  // Source: chronyc(1).
  constexpr std::size_t kOffset = 4;
  constexpr std::size_t kFields = 14;
  const auto lines = split_lines(csv);
  if (lines.empty()) return Error{Code::Corrupt, "chronyc printed no output"};
  const auto fields = split(lines.front(), ',');
  if (fields.size() < kFields) return Error{Code::Corrupt, "unexpected chronyc output"};
  if (fields[kFields - 1] == "Not synchronised") return std::optional<Duration>{};
  const auto offset = parse_double(fields[kOffset]);
  if (!offset) return Error{Code::Corrupt, "chronyc reported an invalid offset"};
  return std::optional<Duration>(rounded(*offset * 1000));
}

Result<Facts> read(std::span<const EffectResult> results) {
  Facts facts;
  for (std::size_t i = 0; i < std::size(kUnits); ++i) {
    ASSIGN_OR_RETURN(auto unit, as<UnitStatus>(results[i]));
    facts.services.push_back(
        {.unit = kUnits[i], .installed = unit.load == "loaded", .active = unit.active == "active"});
  }
  facts.joined_quorum = has_joined_quorum(results[std::size(kUnits)]);
  if (results.size() == kProbeCount) return facts;
  if (!facts.services[0].active && !facts.services[1].active) {
    ASSIGN_OR_RETURN(const auto mark, file_text(results.back()));
    if (mark) facts.offset = Duration{0};
    return facts;
  }
  auto tool = as<ToolResult>(results.back());
  if (!tool && !facts.joined_quorum) return std::move(tool).error();
  // Right after its start the service does not answer yet.
  if (!tool || tool->status != 0) return facts;
  ASSIGN_OR_RETURN(facts.offset, parse_tracking(tool->out));
  return facts;
}

}  // namespace skep::agent::time
