// skep ui: prints the link to the service's web console, or else serves one.

#include <thread>

#include "common/explanation.h"
#include "coordinator/api/console/token.h"
#include "coordinator/api/control/limits.h"
#include "coordinator/api/control/socket.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/cluster/applied_config.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/config/listen_address.h"
#include "coordinator/inputs/console_certificate.h"
#include "coordinator/model/view/json_output.h"
#include "coordinator/render/results.h"
#include "coordinator/service/console/console.h"

namespace skep::coordinator {
namespace {

/// Not the service's port, so that a service can start meanwhile.
constexpr const char* kDefaultUiEndpoint = "127.0.0.1:9643";
constexpr Duration kUiRetryDelay{1'000};

/// Returns "" unless a service is running and has a console.
std::string request_service_link(const ClusterContext& context) {
  const auto response = call_coordinator(context.state_dir, ConsoleRequest{}, kControlTimeout);
  if (!response) return "";
  if (const std::string cause = json_string(*response, "failed"); !cause.empty())
    print_stderr("skep: the service has no console: " + cause + "\n");
  return json_string(*response, "url");
}

void print_link(const Invocation& invocation, const std::string& cluster, const std::string& url,
                bool service) {
  if (invocation.json) {
    return print_json(command_json(invocation, cluster, ui_fields, url, service));
  }
  print_stderr(service ? "The service is serving the console of " + cluster + ". Open this link:\n"
                       : "Serving the console of " + cluster + " until Ctrl-C. Open this link:\n");
  print(url + "\n");
}

Result<void> prepare_token(const ClusterContext& context, bool replace) {
  RETURN_IF_ERROR(create_state_directory(context));
  RETURN_IF_ERROR(check_state_access(context));
  if (!replace) return ensure_console_token(context.state_dir);
  RETURN_IF_ERROR(replace_console_token(context.state_dir));
  print_stderr("Replaced the token. Earlier links no longer work.\n");
  return {};
}

Result<Secret> start_console(Console& console, const UiOptions& options,
                             const ConsoleConfig& config) {
  Console::Binding binding{options.listen.value_or(kDefaultUiEndpoint), !options.listen};
  const auto is_loopback = [](const std::string& endpoint) {
    return parse_listen_address(endpoint).value_or(ListenAddress()).is_loopback();
  };
  // The names in a certificate for the network would not lead to a loopback address.
  if (!is_loopback(binding.endpoint) || is_loopback(config.listen)) {
    ASSIGN_OR_RETURN(binding.certificate, read_console_certificate(config));
  }
  RETURN_IF_ERROR(console.listen(binding));
  return console.link();
}

Result<int> feed_console(const Invocation& invocation, const ClusterContext& initial,
                         Console& console) {
  while (!interrupted()) {
    // `skep local destroy` deletes the state directory, and `skep serve --install` takes it over.
    if (auto token = read_console_token(initial.state_dir); !token) {
      return with_fix(std::move(token).error().within("the cluster's state was deleted or moved"),
                      {"skep ui"});
    }
    // The previous coordinator may have applied another configuration.
    ASSIGN_OR_RETURN(const auto context, load_applied_context(invocation.config));
    const auto followed =
        follow_coordinator(context, [&](const View& view, const EventReader& read_last) {
          console.update(context, view, read_last);
        });
    if (followed || interrupted()) continue;
    console.mark_stale(one_line(followed.error()));
    std::this_thread::sleep_for(kUiRetryDelay);
  }
  return 0;
}

}  // namespace

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const UiOptions& options) {
  const std::string& cluster = context.config.cluster;

  // Members of the group skep cannot read the token, but get it from the service.
  const auto prepared = prepare_token(context, options.new_token);
  if (!options.listen && (prepared || !options.new_token)) {
    if (const std::string url = request_service_link(context); !url.empty()) {
      print_link(invocation, cluster, url, /*service=*/true);
      return 0;
    }
  }
  if (!prepared) return prepared.error();

  catch_interrupts();
  Console console(context.state_dir);
  ASSIGN_OR_RETURN(const auto link, start_console(console, options, context.config.console));
  print_link(invocation, cluster, link.reveal(), /*service=*/false);
  return feed_console(invocation, context, console);
}

}  // namespace skep::coordinator
