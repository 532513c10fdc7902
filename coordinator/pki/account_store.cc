#include "coordinator/pki/account_store.h"

#include <fmt/format.h>
#include <openssl/sha.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <utility>

#include "common/explanation.h"
#include "common/files.h"
#include "common/reasons/operations.h"
#include "common/sha256.h"
#include "common/strings.h"
#include "coordinator/pki/random_secret.h"
#include "protocol/limits.h"

namespace skep::coordinator {
namespace {

constexpr const char* kScriptCopies = "/init-scripts/";
constexpr const char* kPasswordSalt = "/secrets/password_salt";

/// `version` is nullopt for a supplied password.
std::string password_path(const std::string& directory, const std::string& user,
                          std::optional<std::uint64_t> version) {
  return fmt::format("{}/secrets/password.{}.{}", directory, user,
                     version ? std::to_string(*version) : "supplied");
}

/// `skep state export` does not accept a colon in a file name.
std::string registry_password_path(const std::string& directory, const std::string& host) {
  return directory + "/secrets/registry." + join(split(host, ':'), "_");
}

std::optional<std::uint64_t> password_version(const Facts& facts, const AccountsConfig& accounts,
                                              const std::string& user) {
  if (accounts.password_sources.contains(user)) return std::nullopt;
  return facts.get(fact::kPasswordVersion.of(user));
}

/// The digest includes a secret, so that the ledger is of no use for guessing a weak password.
Result<std::string> password_id(const std::string& directory, const std::string& password) {
  ASSIGN_OR_RETURN(const auto salt, read_file(directory + kPasswordSalt));
  return sha256(salt.value_or("") + password);
}

Result<std::string> read_copy(const std::string& path, const std::string& what) {
  ASSIGN_OR_RETURN(auto text, read_file(path));
  if (text) return std::move(*text);
  return refusal(Reason::AccountInputUnavailable, "Skep has no copy of " + what + " yet",
                 {.fix = {"sudo skep up"}});
}

Result<std::string> read_or_generate_password(const std::string& path, Random& random) {
  ASSIGN_OR_RETURN(auto text, read_file(path));
  if (text) return std::move(*text);
  std::string password = random_password(random);
  RETURN_IF_ERROR(replace_file(path, password, 0600));
  return password;
}

template <typename Params>
const Params* find_pending(const Facts& facts, const Request& request) {
  // Any run that sends specs also sends the task of an unfinished operation.
  if (request.kind() == RunKind::Observe) return nullptr;
  for (const Operation& operation : facts.get(fact::kOperations)) {
    if (const auto* params = std::get_if<Params>(&operation.params)) return params;
  }
  return request.operation<Params>();
}

/// The ledger learns of a switch only during a run, so having a partner is enough.
bool may_have_had_other_primary(const Facts& facts) {
  return facts.get(fact::kLeadership).epoch > 1 ||
         std::ranges::any_of(facts.get(fact::kPairedSites), &Pairing::promotable);
}

Result<void> load_init_scripts(const std::string& directory, AccountsConfig& accounts) {
  for (protocol::InitScript& script : accounts.spec.init_scripts) {
    ASSIGN_OR_RETURN(const auto text,
                     read_copy(directory + kScriptCopies + script.name, script.name));
    script.checksum = sha256(text);
    for (std::size_t at = 0; at < text.size(); at += protocol::kMaxStringSize.count)
      script.parts.emplace_back(text.substr(at, protocol::kMaxStringSize.count));
  }
  return {};
}

}  // namespace

Result<void> store_copy(const std::string& directory, const std::string& path,
                        const std::string& text) {
  const std::string parent = path.substr(0, path.rfind('/'));
  RETURN_IF_ERROR(make_directory(parent, 0700));
  RETURN_IF_ERROR(replace_file(path, text, 0600));
  if (::geteuid() != 0) return {};
  struct stat owner {};
  if (::stat(directory.c_str(), &owner) == 0 &&
      ::lchown(parent.c_str(), owner.st_uid, owner.st_gid) == 0 &&
      ::lchown(path.c_str(), owner.st_uid, owner.st_gid) == 0)
    return {};
  return Error{Code::Unavailable, "cannot set the owner of " + path + ": " + std::strerror(errno)};
}

std::string generated_password_file(const Facts& facts, const std::string& user) {
  return password_path("", user, facts.get(fact::kPasswordVersion.of(user))).substr(1);
}

Result<void> store_account_inputs(const std::string& directory, const AccountInputs& inputs) {
  for (const auto& [user, password] : inputs.passwords) {
    const std::string path = password_path(directory, user, std::nullopt);
    RETURN_IF_ERROR(store_copy(directory, path, password.reveal()));
  }
  const std::string scripts = directory + kScriptCopies;
  for (const auto& [name, text] : inputs.scripts) {
    RETURN_IF_ERROR(store_copy(directory, scripts + name, text));
  }
  return {};
}

Result<void> store_registry_password(const std::string& directory, const std::string& host,
                                     const Secret& password) {
  return store_copy(directory, registry_password_path(directory, host), password.reveal());
}

Result<Secret> read_registry_password(const std::string& directory, const std::string& host) {
  ASSIGN_OR_RETURN(const auto text, read_file(registry_password_path(directory, host)));
  return Secret(text.value_or(""));
}

Result<void> load_accounts(const std::string& directory, const Facts& facts, const Request& request,
                           Random& random, AccountsConfig& accounts) {
  const auto* rotation = find_pending<RotatePasswordParams>(facts, request);
  const auto* restore = find_pending<RestoreParams>(facts, request);
  if (!request.applies_inputs() && rotation == nullptr && restore == nullptr) return {};
  const bool inherits_users = restore != nullptr && restore->origin != facts.get(fact::kClusterId);
  // Another site may have been the primary meanwhile, and have changed any password.
  const bool shares_users = restore == nullptr && may_have_had_other_primary(facts);
  RETURN_IF_ERROR(read_or_generate_password(directory + kPasswordSalt, random));
  for (protocol::UserSpec& user : accounts.spec.users) {
    auto version = password_version(facts, accounts, user.name);
    const bool is_rotated = rotation != nullptr && rotation->user == user.name;
    if (version && is_rotated) version = rotation->version;
    const std::string path = password_path(directory, user.name, version);
    ASSIGN_OR_RETURN(const auto password, version
                                              ? read_or_generate_password(path, random)
                                              : read_copy(path, "the password of " + user.name));
    ASSIGN_OR_RETURN(const auto id, password_id(directory, password));
    accounts.password_ids[user.name] = id;
    user.password_hash = native_password_hash(Secret(password));
    // Nobody has asked for this password, and no application can know it yet.
    const bool is_unknown =
        version == 0U && (inherits_users || !facts.has(fact::kAppliedPassword.of(user.name)));
    const bool may_be_outdated = shares_users && version && !is_rotated;
    user.keep_existing_password = is_unknown || may_be_outdated;
  }
  return request.applies_inputs() ? load_init_scripts(directory, accounts) : Result<void>{};
}

Result<std::optional<Secret>> read_applied_password(const std::string& directory,
                                                    const Facts& facts,
                                                    const AccountsConfig& accounts,
                                                    const std::string& user) {
  ASSIGN_OR_RETURN(auto text, read_file(password_path(directory, user,
                                                      password_version(facts, accounts, user))));
  if (!text || !facts.has(fact::kStateUuid)) return std::optional<Secret>{};
  ASSIGN_OR_RETURN(const auto id, password_id(directory, *text));
  if (id != facts.get(fact::kAppliedPassword.of(user))) return std::optional<Secret>{};
  return std::optional(Secret(std::move(*text)));
}

Secret native_password_hash(const Secret& password) {
  const std::vector<unsigned char> bytes(password.reveal().begin(), password.reveal().end());
  std::array<unsigned char, SHA_DIGEST_LENGTH> once{};
  std::array<unsigned char, SHA_DIGEST_LENGTH> twice{};
  SHA1(bytes.data(), bytes.size(), once.data());
  SHA1(once.data(), once.size(), twice.data());
  return Secret(fmt::format("*{:02X}", fmt::join(twice, "")));
}

}  // namespace skep::coordinator
