#include "coordinator/pki/credential_store.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "common/files.h"
#include "common/reasons/policy.h"
#include "common/strings.h"
#include "coordinator/pki/authority.h"
#include "coordinator/pki/random_secret.h"
#include "protocol/transport/transport.h"

namespace skep::coordinator {
namespace {

constexpr Bytes kMaxCredentialSize = kib(64);
constexpr std::size_t kCurveKeyLength = 40;

std::string credential_path(const std::string& directory, CredentialVersion id) {
  return directory + "/" + credential_file(id);
}

Error unusable_credential(const std::string& directory, CredentialVersion id,
                          const std::string& defect) {
  return {
      Code::Refused,
      credential_path(directory, id) + " " + defect,
      Reason::ClusterKeysMissing,
      {.cause = "The nodes depend on this file, so it cannot be generated again.",
       .fix = {"Restore it from a backup, or move " + directory +
               "/ledger.db* elsewhere and run `skep state import FILE` or `skep state adopt`."}}};
}

/// Returns what `parse` makes of the file's text. Its errors must complete "FILE ...".
template <typename T, typename Parse>
Result<T> parse_credential_file(const std::string& directory, CredentialVersion id, Parse parse) {
  ASSIGN_OR_RETURN(auto text, read_file(credential_path(directory, id), kMaxCredentialSize));
  if (!text || is_blank(*text)) return unusable_credential(directory, id, "is missing or empty");
  Result<T> parsed = parse(*text);
  if (!parsed) return unusable_credential(directory, id, parsed.error().message);
  return parsed;
}

Result<Material> parse_authority_material(const std::string& text) {
  Material material{.public_part = text, .can_sign = contains(text, "PRIVATE KEY")};
  if (material.can_sign) {
    ASSIGN_OR_RETURN(const auto authority, Authority::parse(text));
    material.public_part = authority.certificate();
  }
  const auto certificates = x509::describe(material.public_part);
  if (!certificates) return Error{Code::Corrupt, "has no readable certificate"};
  material.valid_from = certificates->front().not_before;
  material.expires_at = certificates->front().not_after;
  return material;
}

Result<Material> parse_material(Credential kind, const std::string& text) {
  if (is_authority(kind)) return parse_authority_material(text);
  if (kind != Credential::CoordinatorKey) return Material{.secret = Secret(trim(text))};
  const std::vector<std::string> keys = split_fields(text);
  if (keys.size() != 2 || keys[0].size() != kCurveKeyLength || keys[1].size() != kCurveKeyLength)
    return Error{Code::Corrupt, "is not a valid key pair"};
  return Material{.secret = Secret(keys[1]), .public_part = keys[0]};
}

Result<Secret> generate_material(CredentialVersion id, Utc now) {
  SystemRandom random;
  if (is_authority(id.kind)) {
    // TLS libraries look up an issuer by name, and an application may trust several clusters.
    ASSIGN_OR_RETURN(
        const auto authority,
        Authority::create(fmt::format("Skep {} {} {:016x}", protocol::to_string(id.kind),
                                      id.version, random.next()),
                          now));
    return authority.to_pem();
  }
  if (id.kind == Credential::CoordinatorKey) {
    const protocol::CurveKeys keys = protocol::generate_curve_keys();
    return Secret(keys.public_key + "\n" + keys.secret_key.reveal() + "\n");
  }
  if (id.kind == Credential::Passwords) return Secret(random_password(random) + "\n");
  if (id.kind == Credential::ConsulTokens) return Secret(random_uuid(random) + "\n");
  return Secret(random_key(random) + "\n");
}

Result<Material> write_credential(const std::string& directory, CredentialVersion id,
                                  const Secret& text) {
  auto written = make_directory(directory + "/secrets", 0700);
  if (written) written = replace_file(credential_path(directory, id), text.reveal(), 0600);
  if (!written) return std::move(written).error();
  return read_credential(directory, id);
}

std::vector<CredentialVersion> stored_versions(const std::string& directory) {
  std::vector<CredentialVersion> versions;
  const auto names = list_directory(directory + "/secrets");
  if (!names || !*names) return versions;
  for (const std::string& name : **names) {
    const std::vector<std::string> parts = split(name, '.');
    if (parts.size() != 2) continue;
    const auto kind = protocol::parse_enum<Credential>(parts[0]);
    const auto version = parse_integer<std::uint64_t>(parts[1]);
    if (kind && version) versions.push_back({*kind, *version});
  }
  return versions;
}

}  // namespace

std::string credential_file(CredentialVersion id) {
  return fmt::format("secrets/{}.{}", protocol::to_string(id.kind), id.version);
}

Result<Material> read_credential(const std::string& directory, CredentialVersion id) {
  return parse_credential_file<Material>(
      directory, id, [&](const std::string& text) { return parse_material(id.kind, text); });
}

Keyring read_keyring(const std::string& directory) {
  Keyring keyring;
  for (const CredentialVersion id : stored_versions(directory)) {
    if (auto material = read_credential(directory, id)) keyring.entries[id] = std::move(*material);
  }
  return keyring;
}

Result<Material> create_credential(const std::string& directory, CredentialVersion id, Utc now) {
  ASSIGN_OR_RETURN(const auto existing,
                   read_file(credential_path(directory, id), kMaxCredentialSize));
  if (existing) return read_credential(directory, id);
  ASSIGN_OR_RETURN(const auto text, generate_material(id, now));
  return write_credential(directory, id, text);
}

Result<void> delete_credential(const std::string& directory, CredentialVersion id) {
  return remove_file(credential_path(directory, id));
}

Result<Keyring> open_keyring(const std::string& directory, const Facts& facts, Utc now) {
  const bool enrolled = !facts.nodes_with(fact::kAgentKey).empty();
  const bool has_store_tokens = facts.get(fact::kSwarmKind) == protocol::SwarmKind::Classic;
  Keyring keyring;
  for (const CredentialVersion id : required_material(facts)) {
    // A node that can unlock its disk accepts a new recovery passphrase at any time.
    const bool is_replaceable =
        id.kind == Credential::DiskKeys || (id.kind == Credential::NodeKeys && !has_store_tokens);
    const bool in_use = enrolled && !is_replaceable;
    ASSIGN_OR_RETURN(auto material, in_use ? read_credential(directory, id)
                                           : create_credential(directory, id, now));
    keyring.entries[id] = std::move(material);
  }
  // Newer versions stay: this ledger may be an old copy.
  for (const CredentialVersion id : stored_versions(directory)) {
    if (id.version >= credential_state(facts, id.kind).oldest()) continue;
    RETURN_IF_ERROR(delete_credential(directory, id));
  }
  return keyring;
}

Result<Authority> read_authority(const std::string& directory, CredentialVersion id) {
  return parse_credential_file<Authority>(directory, id, Authority::parse);
}

Result<Material> renew_authority(const std::string& directory, CredentialVersion id, Utc now) {
  ASSIGN_OR_RETURN(auto authority, read_authority(directory, id));
  RETURN_IF_ERROR(authority.renew(now));
  return write_credential(directory, id, authority.to_pem());
}

Result<std::vector<IssuedCertificate>> sign_drafts(const std::string& directory,
                                                   std::vector<IssuedCertificate> drafts) {
  for (IssuedCertificate& draft : drafts) {
    ASSIGN_OR_RETURN(const auto authority, read_authority(directory, {authority_of(draft.domain),
                                                                      draft.authority_version}));
    ASSIGN_OR_RETURN(draft.certificate,
                     authority.sign(draft.request, draft.profile, draft.issued_at));
  }
  return drafts;
}

}  // namespace skep::coordinator
