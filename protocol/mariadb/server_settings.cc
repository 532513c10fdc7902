#include "protocol/mariadb/server_settings.h"

#include <algorithm>
#include <cstdint>
#include <limits>
#include <utility>

#include "common/strings.h"

namespace skep::protocol {
namespace {

constexpr std::string_view kDynamicVariables[] = {
#define DYNAMIC(name) #name,
#include "protocol/mariadb/dynamic_variables.def"
#undef DYNAMIC
};

/// Option files accept sizes such as 64M, but SQL does not. `text` is in lower case.
std::optional<std::uint64_t> expand_size_suffix(std::string_view text) {
  if (text.empty()) return std::nullopt;
  const std::size_t index = std::string_view("kmgtpe").find(text.back());
  const auto number = parse_integer<std::uint64_t>(text.substr(0, text.size() - 1));
  if (index == std::string_view::npos || !number) return std::nullopt;
  const std::size_t shift = 10 * (index + 1);
  if (*number > std::numeric_limits<std::uint64_t>::max() >> shift) return std::nullopt;
  return *number << shift;
}

std::optional<std::string> to_sql_literal(std::string value) {
  const bool quoted =
      value.size() >= 2 && value.front() == value.back() && contains("'\"", value.substr(0, 1));
  if (quoted) value = value.substr(1, value.size() - 2);
  const std::string lower = to_lower(value);
  if (lower.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_,.:/+-") != std::string::npos)
    return std::nullopt;
  if (const auto size = expand_size_suffix(lower)) return std::to_string(*size);
  const auto parts = split(value, '.');
  const bool numeric = !parts.empty() && parts.size() <= 2 && std::ranges::all_of(parts, is_digits);
  return numeric || lower == "true" || lower == "false" ? value : "'" + value + "'";
}

std::pair<unsigned, unsigned> series_numbers(std::string_view series) {
  return {parse_leading_integer<unsigned>(series).value_or(0),
          parse_leading_integer<unsigned>(series.substr(series.find('.') + 1)).value_or(0)};
}

}  // namespace

std::vector<std::string> membership_timers(const std::vector<std::string>& settings) {
  auto options = split(option_value(settings, kProviderOptions).value_or(""), ';');
  std::erase_if(options, [](const std::string& option) { return !option.starts_with("evs."); });
  return options;
}

std::optional<std::string> option_value(const std::vector<std::string>& lines,
                                        std::string_view name) {
  constexpr std::string_view kLoose = "loose_";
  std::optional<std::string> value;
  for (std::string_view line : lines) {
    if (line.starts_with(kLoose)) line.remove_prefix(kLoose.size());
    if (line.starts_with(name) && line.substr(name.size()).starts_with('='))
      value = line.substr(name.size() + 1);
  }
  return value;
}

std::optional<std::uint64_t> parse_option_size(std::string_view text) {
  return is_digits(text) ? parse_integer<std::uint64_t>(text) : expand_size_suffix(to_lower(text));
}

ServerSettings server_settings(const GaleraSpec& galera) {
  return {.image = galera.image,
          .series = galera.series,
          .client_port = galera.client_port,
          .buffer_pool = galera.buffer_pool,
          .gcache = galera.gcache,
          .settings = galera.settings,
          .publish = galera.publish};
}

void set_server_settings(GaleraSpec& galera, const ServerSettings& server) {
  galera.image = server.image;
  galera.series = server.series;
  galera.client_port = server.client_port;
  galera.buffer_pool = server.buffer_pool;
  galera.gcache = server.gcache;
  galera.settings = server.settings;
  galera.publish = server.publish;
}

std::optional<Assignment> online_assignment(std::string_view option) {
  const std::size_t equals = option.find('=');
  if (equals == std::string_view::npos) return std::nullopt;
  std::string variable(option.substr(0, equals));
  std::ranges::replace(variable, '-', '_');
  if (std::ranges::count(kDynamicVariables, variable) == 0) return std::nullopt;
  auto value = to_sql_literal(trim(option.substr(equals + 1)));
  // The server accepts this value only at its start.
  if (!value || (variable == "event_scheduler" && to_lower(*value) == "'disabled'"))
    return std::nullopt;
  return Assignment{std::move(variable), *std::move(value)};
}

bool needs_restart(ServerSettings from, ServerSettings to) {
  std::erase_if(from.settings, online_assignment);
  std::erase_if(to.settings, online_assignment);
  return from != to;
}

std::string series_of_version(std::string_view version) {
  const auto parts = split(version.substr(0, version.find_first_not_of("0123456789.")), '.');
  const bool valid = parts.size() >= 2 && is_digits(parts[0]) && is_digits(parts[1]);
  return valid ? parts[0] + "." + parts[1] : "";
}

std::string series_of_image(std::string_view image) {
  const std::size_t colon = image.find(':', image.rfind('/') + 1);
  return colon == std::string_view::npos ? "" : series_of_version(image.substr(colon + 1));
}

std::string series_of_binary(std::string_view output) {
  return series_of_version(text_between(output, " Ver ", " "));
}

bool is_older_series(std::string_view series, std::string_view other) {
  return series_numbers(series) < series_numbers(other);
}

}  // namespace skep::protocol
