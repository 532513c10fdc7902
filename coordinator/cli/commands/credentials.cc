// skep credentials: prints how to connect as a declared user, and rotates its password.

#include "coordinator/render/credentials.h"

#include "common/reasons/operations.h"
#include "common/strings.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/operation_client.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/cluster/client_access.h"
#include "coordinator/embedded/cluster_reader.h"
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
