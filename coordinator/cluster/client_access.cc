#include "coordinator/cluster/client_access.h"

#include <filesystem>
#include <utility>

#include "common/explanation.h"
#include "common/files.h"
#include "common/reasons/operations.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/pki/account_store.h"
#include "coordinator/pki/client_certificate.h"
#include "coordinator/pki/credential_store.h"
#include "coordinator/policy/security/client_tls.h"

namespace skep::coordinator {

Result<RotatePasswordParams> next_rotation(const ClusterContext& context, const std::string& user) {
  if (context.config.accounts.password_sources.contains(user)) {
    return refusal(Reason::PasswordNotGenerated,
                   "the password of " + user + " comes from a file or command in skep.yaml",
                   {.fix = {"Change the password there, then run `skep up`."}});
  }
  ASSIGN_OR_RETURN(const auto ledger, read_ledger(context));
  const Facts& facts = ledger->facts();
  for (const Operation& operation : facts.get(fact::kOperations)) {
    const auto* params = std::get_if<RotatePasswordParams>(&operation.params);
    if (params != nullptr && params->user == user) return *params;
  }
  return RotatePasswordParams{user, facts.get(fact::kPasswordVersion.of(user)) + 1};
}

Result<Secret> working_password(const ClusterContext& context, const std::string& user) {
  ASSIGN_OR_RETURN(const auto ledger, read_ledger(context));
  const AccountsConfig& accounts = context.config.accounts;
  ASSIGN_OR_RETURN(auto password,
                   read_applied_password(context.state_dir, ledger->facts(), accounts, user));
  if (password) return std::move(*password);
  Explanation explanation{
      .cause =
          "The user has not been created, a change of its password is unfinished, or it has "
          "kept a password that Skep did not set.",
      .fix = {"skep up  # creates the user or finishes the change"}};
  if (!accounts.password_sources.contains(user))
    explanation.fix.push_back("skep credentials " + user + " --rotate  # sets a new password");
  return refusal(Reason::PasswordUnknown, "Skep knows no working password for " + user,
                 explanation);
}

Result<std::string> refresh_client_ca(const ClusterContext& context, const std::string& copy) {
  ASSIGN_OR_RETURN(const auto ledger, read_ledger(context));
  const std::string& directory = context.state_dir;
  Config config = context.config;
  RETURN_IF_ERROR(load_supplied_certificate(directory, config.client_tls));
  const std::string authorities =
      client_authorities(config, ledger->facts(), read_keyring(directory));
  RETURN_IF_ERROR(publish_client_ca(directory, authorities));
  if (copy.empty()) return client_ca_path(directory);
  if (authorities.empty()) return Error{Code::Invalid, "TLS is off, so there is no CA to write"};
  std::string path = std::filesystem::absolute(copy).lexically_normal();
  RETURN_IF_ERROR(replace_file(path, authorities));
  return path;
}

}  // namespace skep::coordinator
