#include "agent/reconcilers/host/time/facts.h"

#include <array>
#include <cmath>
#include <cstdlib>

#include "agent/effects/results.h"
#include "common/strings.h"

namespace skep::agent::time {
namespace {

constexpr std::size_t kTimesync = 2;
constexpr std::size_t kProbeCount = std::size(kUnits) + 1;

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
    if (i == kTimesync) return {RunTool{.argv = {"timedatectl", "timesync-status"}}};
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

std::optional<Duration> parse_systemd_time(std::string_view text) {
  struct Unit {
    std::string_view name;
    double milliseconds;
  };
  constexpr std::array kTimeUnits{Unit{"us", 0.001},  Unit{"ms", 1},         Unit{"s", 1e3},
                                  Unit{"min", 6e4},   Unit{"h", 3.6e6},      Unit{"d", 8.64e7},
                                  Unit{"w", 6.048e8}, Unit{"month", 2.63e9}, Unit{"y", 3.156e10}};
  double sum = 0;
  double sign = 1;
  bool any = false;
  for (const std::string& field : split_fields(text)) {
    std::string_view rest = field;
    if (!any && !rest.empty() && (rest[0] == '-' || rest[0] == '+')) {
      sign = rest[0] == '-' ? -1 : 1;
      rest.remove_prefix(1);
    }
    const auto letters = rest.find_first_not_of("0123456789.");
    if (letters == 0 || rest.empty()) return std::nullopt;
    const auto value = parse_double(std::string(rest.substr(0, letters)));
    if (!value) return std::nullopt;
    any = true;
    if (letters == std::string_view::npos) {
      if (*value != 0) return std::nullopt;
      continue;
    }
    double unit = 0;
    for (const Unit& entry : kTimeUnits) {
      if (entry.name == rest.substr(letters)) unit = entry.milliseconds;
    }
    if (unit == 0) return std::nullopt;
    sum += *value * unit;
  }
  if (!any) return std::nullopt;
  return rounded(sign * sum);
}

std::optional<Duration> parse_timesync(std::string_view text) {
  constexpr std::string_view kKey = "Offset:";
  for (const std::string& line : split_lines(text)) {
    const auto at = line.find(kKey);
    if (at == std::string::npos) continue;
    return parse_systemd_time(std::string_view(line).substr(at + kKey.size()));
  }
  return std::nullopt;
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
  auto tool = as<ToolResult>(results.back());
  if (!tool && !facts.joined_quorum) return std::move(tool).error();
  // Right after its start the service does not answer yet.
  if (!tool || tool->status != 0) return facts;
  if (facts.services[kTimesync].active && !facts.services[0].active && !facts.services[1].active) {
    facts.offset = parse_timesync(tool->out);
    return facts;
  }
  ASSIGN_OR_RETURN(facts.offset, parse_tracking(tool->out));
  return facts;
}

}  // namespace skep::agent::time
