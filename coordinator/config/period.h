// Lengths of time as skep.yaml has them. A period is in whole days, hours or minutes: "90d", "12h"
// or "5m". A timeout is in whole minutes or seconds: "2m" or "30s".

#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/strings.h"
#include "common/time.h"

namespace skep::coordinator {

inline std::optional<Duration> parse_period(std::string_view text) {
  const auto count = parse_integer<std::uint32_t>(text.substr(0, text.size() - 1));
  if (!count) return std::nullopt;
  if (text.ends_with('m')) return std::chrono::minutes(*count);
  if (text.ends_with('h')) return std::chrono::hours(*count);
  if (text.ends_with('d')) return std::chrono::days(*count);
  return std::nullopt;
}

inline std::string format_period(Duration period) {
  using std::chrono::days, std::chrono::hours, std::chrono::minutes;
  if (period % days(1) == Duration{0}) return std::to_string(period / days(1)) + "d";
  if (period % hours(1) == Duration{0}) return std::to_string(period / hours(1)) + "h";
  return std::to_string(period / minutes(1)) + "m";
}

inline std::optional<Duration> parse_timeout(std::string_view text) {
  const auto count = parse_integer<std::uint32_t>(text.substr(0, text.size() - 1));
  if (!count) return std::nullopt;
  if (text.ends_with('s')) return std::chrono::seconds(*count);
  if (text.ends_with('m')) return std::chrono::minutes(*count);
  return std::nullopt;
}

inline std::string format_timeout(Duration timeout) {
  return std::to_string(timeout / std::chrono::seconds(1)) + "s";
}

}  // namespace skep::coordinator
