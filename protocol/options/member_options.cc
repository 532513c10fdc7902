#include "protocol/options/member_options.h"

#include <algorithm>

#include "common/strings.h"
#include "protocol/mariadb/server_settings.h"
#include "protocol/options/rules.h"
#include "protocol/options/spelling.h"

namespace skep::options {
namespace {

/// MariaDB reads an option file in pieces of 4,094 bytes, and takes the rest of a longer line for
/// another option (mysys/my_default.c).
constexpr std::size_t kMaxLineBytes = 4'094;
/// The agent adds its own provider options to that line.
constexpr std::size_t kMaxProviderLineBytes = 3'000;

Error objection(std::string message) {
  return {Code::Invalid, std::move(message)};
}

Result<void> check_rule(const Rule& rule) {
  if (rule.treatment == Treatment::Refuse) return objection(std::string(rule.reason));
  if (rule.treatment != Treatment::Managed) return {};
  return objection("Skep manages this option; " + std::string(rule.reason));
}

/// With another spelling, quotes or escapes, the line would replace or outwit the agent's own
/// provider options, which include the members' mutual TLS.
Result<void> check_provider_line(std::string_view line) {
  const std::string start = std::string(protocol::kProviderOptions) + "=";
  if (!line.starts_with(start) || line.find_first_of(" \t\r#'\"\\") != std::string_view::npos)
    return objection("expected " + start + "NAME=VALUE;NAME=VALUE");
  if (line.size() > kMaxProviderLineBytes) return objection("the value is too long");
  for (const std::string& item : split(line.substr(start.size()), ';')) {
    const Rule* rule = find_rule(Scope::Provider, item.substr(0, item.find('=')));
    if (rule == nullptr) return objection("Galera has no such provider option");
    RETURN_IF_ERROR(check_rule(*rule));
  }
  return {};
}

/// The server runs this file with all privileges. It must come with the image: clients can get text
/// into the data directory and into temporary files, and a spec into the option file.
Result<void> check_init_file(const std::string& value) {
  const std::string path = without_quotes(trim(value));
  if (path.empty()) return {};
  const auto is_plain = [](char c) { return is_letter_digit_or("/._-+ ", c); };
  const std::vector<std::string> parts = split(path, '/');
  const bool is_direct = path.starts_with('/') && std::ranges::all_of(path, is_plain) &&
                         !mentions_any(path, {"//", "/./", "/../"}) && parts.size() > 1;
  const bool is_in_image = is_direct && parts.back() != "skep.cnf" &&
                           !contains({"dev", "proc", "run", "skep", "sys", "tmp", "var"}, parts[1]);
  if (is_in_image) return {};
  return objection(
      "it runs with all privileges, so it must be the absolute path of a file in galera.image, "
      "outside of /var and /tmp; or use galera.init_scripts");
}

}  // namespace

Result<void> check_member_option(std::string_view line) {
  if (line.size() >= kMaxLineBytes) return objection("the value is too long");
  if (line.find_first_of(std::string_view("\n\0", 2)) != std::string_view::npos)
    return objection("it is not one line of text");
  const std::size_t equals = line.find('=');
  Option written{.name = std::string(line.substr(0, equals))};
  if (equals != std::string_view::npos) written.value = line.substr(equals + 1);
  // This also rejects a section and an !include, whose names are malformed.
  ASSIGN_OR_RETURN(const Option option, canonical_option(written));
  if (option.name == protocol::kProviderOptions) return check_provider_line(line);
  if (option.name == "init_file") return check_init_file(option.value.value_or(""));
  const Rule* rule = find_rule(Scope::Server, option.name);
  return rule == nullptr ? Result<void>{} : check_rule(*rule);
}

std::string printable_option_name(std::string_view line) {
  constexpr std::size_t kMaxNameBytes = 80;
  const auto end =
      std::ranges::find_if_not(line, [](char c) { return is_letter_digit_or("_-.!", c); });
  return truncated(std::string_view(line.begin(), end), kMaxNameBytes);
}

bool may_be_secret(std::string_view line) {
  const std::string lower = to_lower(line);
  return !lower.starts_with("plugin_load") &&
         mentions_any(lower, {"pass", "pwd", "secret", "token", "auth", "credential",
                              "key=", "identified", "://"});
}

std::vector<std::string> without_secrets(std::vector<std::string> lines) {
  for (std::string& line : lines) {
    if (may_be_secret(line)) line = line.substr(0, line.find('=')) + "=(hidden)";
  }
  return lines;
}

}  // namespace skep::options
