#include "coordinator/state/pairing_file.h"

#include <algorithm>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <utility>

#include "common/files.h"
#include "common/json_codec.h"
#include "common/reasons/operations.h"
#include "common/strings.h"
#include "coordinator/pki/authority.h"
#include "coordinator/pki/site_secrets.h"
#include "coordinator/policy/maintenance/pairing.h"
#include "protocol/backup/settings.h"
#include "protocol/mariadb/server_settings.h"

namespace skep::coordinator {
namespace {

/// The value of the key "skep_pairing". Raise it if an earlier version would misread the file.
constexpr std::int64_t kPairingFormat = 1;
/// Most of a file is keys and certificates. A repository's CA file can have many of those.
constexpr Bytes kMaxPairingFileSize = mib(1);

Error invalid_pairing_file(std::string message) {
  return {Code::Invalid,
          std::move(message),
          Reason::PairingFileInvalid,
          {.fix = {"Copy the file that `skep replica add` has written on the primary."}}};
}

/// Only the settings of skep-backup have a JSON form for the repository's secrets.
Json encode_paired_repository(const protocol::RepositoryAccess& access) {
  const Secret settings = protocol::encode_backup_settings({.backup = {.repository = access}});
  const Json document = parse_json(settings.reveal()).value_or(Json());
  return json_at(document, "backup.repository");
}

Result<protocol::RepositoryAccess> decode_paired_repository(const Json& repository) {
  Json document = Json::object();
  document["backup"]["repository"] = repository;
  ASSIGN_OR_RETURN(const auto settings, protocol::decode_backup_settings(dump_json(document)));
  return settings.backup.repository;
}

Result<PairingFile> decode_pairing_fields(const Json& document) {
  PairingFile file{.password = Secret(json_string(document, "password")),
                   .series = json_string(document, "series"),
                   .fixed_settings = json_strings(document, "fixed_settings"),
                   .client_ca = Secret(json_string(document, "client_ca"))};
  ASSIGN_OR_RETURN(file.primary, decode_json<Pairing>(json_at(document, "primary")));
  ASSIGN_OR_RETURN(file.replica, decode_json<Pairing>(json_at(document, "replica")));
  ASSIGN_OR_RETURN(file.leadership,
                   decode_json<protocol::Leadership>(json_at(document, "leadership")));
  ASSIGN_OR_RETURN(file.repository, decode_paired_repository(json_at(document, "repository")));
  return file;
}

bool is_site_password(const std::string& password) {
  return !password.empty() && password.size() <= kMaxSitePasswordLength &&
         std::ranges::all_of(password, [](char c) { return is_letter_digit_or("", c); });
}

Result<void> check_pairing_fields(const PairingFile& file) {
  RETURN_IF_ERROR(check_pairing_syntax(file.primary));
  RETURN_IF_ERROR(check_pairing_syntax(file.replica));
  const std::pair<const char*, bool> checks[] = {
      {"primary.addresses", !file.primary.addresses.empty()},
      {"replica.number", file.replica.number > file.primary.number},
      {"replica.promotable", file.replica.promotable == file.primary.promotable},
      {"leadership", file.leadership.epoch > 0 && file.leadership.primary == file.primary.number},
      {"password", is_site_password(file.password.reveal())},
      {"series", !file.series.empty() && protocol::series_of_version(file.series) == file.series},
      {"repository", !file.repository.location.empty() && !file.repository.password.empty()},
      {"client_ca", Authority::parse(file.client_ca.reveal()).has_value()}};
  for (const auto& [key, is_valid] : checks) {
    if (!is_valid) return Error{Code::Invalid, std::string(key) + " is missing or invalid"};
  }
  return {};
}

}  // namespace

Secret encode_pairing_file(const PairingFile& file) {
  const Json document{{"skep_pairing", kPairingFormat},
                      {"primary", encode_json(file.primary)},
                      {"replica", encode_json(file.replica)},
                      {"leadership", encode_json(file.leadership)},
                      {"password", file.password.reveal()},
                      {"series", file.series},
                      {"fixed_settings", file.fixed_settings},
                      {"repository", encode_paired_repository(file.repository)},
                      {"client_ca", file.client_ca.reveal()}};
  return Secret(dump_json(document, 2) + "\n");
}

Result<PairingFile> decode_pairing_file(std::string_view text) {
  const Json document = parse_json(text).value_or(Json());
  const std::int64_t format = json_int(document, "skep_pairing");
  if (format > kPairingFormat) {
    return Error{Code::Invalid,
                 "written by a later version of Skep",
                 Reason::PairingFileInvalid,
                 {.fix = {"Use the primary's version of Skep for the replica too."}}};
  }
  if (format != kPairingFormat) return invalid_pairing_file("not a pairing file");
  auto file = decode_pairing_fields(document);
  if (!file) return invalid_pairing_file(file.error().message);
  if (const auto checked = check_pairing_fields(*file); !checked)
    return invalid_pairing_file(checked.error().message);
  return file;
}

Result<PairingFile> read_pairing_file(const std::string& path) {
  const auto text = read_file(path, kMaxPairingFileSize);
  if (!text) return invalid_pairing_file(text.error().message);
  if (!*text) return invalid_pairing_file(path + ": no such file");
  auto file = decode_pairing_file(**text);
  if (!file) return std::move(file).error().within(path);
  return file;
}

}  // namespace skep::coordinator
