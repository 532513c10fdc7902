// skep credentials: prints how to connect as a declared user, and rotates its password.

#include "coordinator/render/credentials.h"

#include <algorithm>
#include <filesystem>

#include "common/explanation.h"
#include "common/files.h"
#include "common/reasons/operations.h"
#include "common/strings.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/operation_client.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/context/applied_config.h"
#include "coordinator/context/cluster_reader.h"
#include "coordinator/context/state_directory.h"
#include "coordinator/pki/account_store.h"
#include "coordinator/pki/client_certificate.h"
#include "coordinator/pki/credential_store.h"
#include "coordinator/policy/security/client_tls.h"
#include "coordinator/render/driver_settings.h"

namespace skep::coordinator {
namespace {

Result<protocol::UserSpec> find_declared_user(const Config& config, const std::string& name) {
  std::vector<std::string> names;
  for (const protocol::UserSpec& user : config.accounts.spec.users) {
    if (user.name == name) return user;
    names.push_back(user.name);
  }
  return Error{Code::Invalid,
               "Skep manages no user named " + name +
                   (names.empty() ? "" : "; its users are " + join(names, ", ")),
               Reason::UnknownUser,
               {.fix = {"Add the user under `users` in skep.yaml, then run `skep up`."}}};
}

/// Returns the parameters of the user's unfinished rotation, or else those of a new one.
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

/// The file is missing after `skep state import`, until a coordinator has run.
/// Returns the path to trust, which is `copy` unless that is empty.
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

}  // namespace

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const CredentialsOptions& options) {
  ASSIGN_OR_RETURN(const auto user, find_declared_user(context.config, options.user));

  if (invocation.json && !options.format.empty())
    return Error{Code::Invalid, "--format cannot be combined with -o json"};
  // This comes first, so that a wrong path fails before the password has been rotated.
  const bool needs_ca = !options.password_only || invocation.json || !options.ca_out.empty();
  ASSIGN_OR_RETURN(const std::string ca_file,
                   needs_ca ? refresh_client_ca(context, options.ca_out) : std::string());

  Result<View> view = View{};
  if (options.rotate) {
    ASSIGN_OR_RETURN(const auto params, next_rotation(context, user.name));
    ASSIGN_OR_RETURN(auto rotated, follow_operation(invocation, context, {.operation = params}));
    if (exit_status(rotated.view, true) != 0) return print_operation_result(invocation, rotated);
    print_stderr("The old password no longer works. Renew any `skep state export`.\n");
    view = std::move(rotated.view);
  }
  ASSIGN_OR_RETURN(const auto password, working_password(context, user.name));
  if (options.password_only && !invocation.json) return print_or_fail(password.reveal() + "\n");

  if (!options.rotate) view = read_view(context);
  if (!view) return view.error();
  ASSIGN_OR_RETURN(const auto login,
                   client_login(context.config, sanitize_view(*view), user, ca_file));
  if (!options.format.empty()) {
    const DriverSettings settings = driver_settings(options.format, login, password);
    print_stderr(settings.notes);
    if (options.ca_out.empty() && !login.ca_file.empty())
      print_stderr(
          "The application must be able to read the CA file. --ca-out FILE makes a copy.\n");
    return print_or_fail(settings.text);
  }
  if (!invocation.json) return print_or_fail(credentials_text(login, password));
  print_json(render_json(credentials_fields, *view, login, password));
  return 0;
}

}  // namespace skep::coordinator
