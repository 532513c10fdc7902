#include "coordinator/pki/import_login.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <vector>

#include "common/files.h"
#include "common/json.h"
#include "common/strings.h"
#include "coordinator/pki/account_store.h"

namespace skep::coordinator {
namespace {

constexpr std::string_view kImportLoginPrefix = "import_login.";

/// The file has a line of JSON, and one with the password. Reports redact each line of each secret.
std::string import_login_path(const std::string& directory, std::uint64_t id) {
  return fmt::format("{}/secrets/{}{}", directory, kImportLoginPrefix, id);
}

std::vector<std::uint64_t> stored_import_ids(const std::string& directory) {
  std::vector<std::uint64_t> ids;
  const auto names = list_directory(directory + "/secrets").value_or(std::nullopt);
  for (const std::string& name : names.value_or(std::vector<std::string>{})) {
    if (!name.starts_with(kImportLoginPrefix)) continue;
    if (const auto id = parse_integer<std::uint64_t>(name.substr(kImportLoginPrefix.size())))
      ids.push_back(*id);
  }
  return ids;
}

}  // namespace

Result<void> store_import_login(const std::string& directory, const protocol::ImportSpec& spec) {
  const Json settings{{"host", spec.host},
                      {"port", spec.port},
                      {"user", spec.user},
                      {"tls", spec.tls},
                      {"authorities", spec.authorities},
                      {"ignored_tables", spec.ignored_tables}};
  return store_copy(directory, import_login_path(directory, spec.id),
                    dump_json(settings) + "\n" + spec.password.reveal() + "\n");
}

std::map<std::uint64_t, protocol::ImportSpec> read_import_logins(const std::string& directory) {
  std::map<std::uint64_t, protocol::ImportSpec> specs;
  for (const std::uint64_t id : stored_import_ids(directory)) {
    const auto text = read_file(import_login_path(directory, id));
    const auto lines = split_lines(text ? text->value_or("") : "");
    if (lines.size() != 2) continue;
    const Json settings = parse_json(lines[0]).value_or(Json());
    specs[id] = {.id = id,
                 .host = json_string(settings, "host"),
                 .port = static_cast<std::uint16_t>(json_int(settings, "port")),
                 .user = json_string(settings, "user"),
                 .password = Secret(lines[1]),
                 .tls = json_bool(settings, "tls"),
                 .authorities = json_string(settings, "authorities"),
                 .ignored_tables = json_strings(settings, "ignored_tables")};
  }
  return specs;
}

Result<void> remove_import_logins(const std::string& directory, std::uint64_t except) {
  for (const std::uint64_t id : stored_import_ids(directory)) {
    if (id != except) RETURN_IF_ERROR(remove_file(import_login_path(directory, id)));
  }
  return {};
}

}  // namespace skep::coordinator
