#include "coordinator/inputs/image_inputs.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/base64.h"
#include "common/json.h"
#include "common/strings.h"
#include "coordinator/cluster/applied_config.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/config/installed_files.h"
#include "coordinator/inputs/account_inputs.h"
#include "coordinator/inputs/manager_archive.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/policy/spec/server_settings.h"
#include "coordinator/runtime/this_process.h"
#include "coordinator/ssh/image_archives.h"

namespace skep::coordinator {
namespace {

std::vector<std::string> images_with_server(const Config& config, const std::string& server) {
  return {server, config.consul.image, config.probe_image, config.client.image};
}

std::vector<std::string> configured_images(const Config& config, const Facts& facts) {
  const std::string series =
      facts.has(fact::kStateUuid) ? facts.get(fact::kServerSettings).series : "";
  return images_with_server(config, configured_settings(config, series).image);
}

std::string registry_password_key(const std::string& host) {
  return "registries." + host + ".password";
}

/// Returns JSON in URL-safe base64. Source: Docker Engine API, "Authentication".
Secret registry_auth(const std::string& host, const std::string& user, const Secret& password) {
  const Json login{{"username", user}, {"password", password.reveal()}, {"serveraddress", host}};
  std::string text = encode_base64(login.dump(-1, ' ', false, Json::error_handler_t::replace));
  std::ranges::replace(text, '+', '-');
  std::ranges::replace(text, '/', '_');
  return Secret(text);
}

}  // namespace

Result<void> check_images(const ClusterContext& context) {
  for (const auto& [host, account] : context.config.registries) {
    RETURN_IF_ERROR(read_password(registry_password_key(host), account.password));
  }
  RETURN_IF_ERROR(check_manager_archive(context.config));
  const auto ledger = open_ledger_or_empty(context);
  return install::verify_archives(
      installed::images_directory(),
      configured_images(context.config, ledger ? (*ledger)->facts() : Facts{}));
}

Result<void> check_needed_archives(const ClusterContext& context, const Ledger& ledger,
                                   const Request& request) {
  if (request.kind() != RunKind::Up && request.operation<ReplaceParams>() == nullptr) return {};
  const std::string directory = installed::images_directory();
  const auto current =
      images_with_server(applied_config(context), ledger.get(fact::kServerSettings).image);
  if (replaces_machines(request)) return install::verify_archives(directory, current);

  const auto is_new = [&](const NodeConfig& node) {
    return node.listing != Listing::Deleted && !ledger.has(fact::kAgentKey.of(node.name));
  };
  auto needed = configured_images(context.config, ledger.facts());
  if (std::ranges::none_of(resolve_roster(context.config, ledger.facts()).nodes, is_new))
    std::erase_if(needed, [&](const std::string& image) { return contains(current, image); });
  return install::verify_archives(directory, needed);
}

Result<void> copy_registry_passwords(const ClusterContext& context) {
  if (context.config.registries.empty()) return {};
  if (!check_state_access(context)) {
    print_stderr("skep: the passwords of registries are only read under sudo.\n");
    return {};
  }
  RETURN_IF_ERROR(create_state_directory(context));
  for (const auto& [host, account] : context.config.registries) {
    ASSIGN_OR_RETURN(const auto password,
                     read_password(registry_password_key(host), account.password));
    RETURN_IF_ERROR(store_registry_password(context.state_dir, host, password));
  }
  return {};
}

Result<void> add_registry_changes(const ClusterContext& context, std::vector<PlanLine>& lines) {
  for (const auto& [host, account] : context.config.registries) {
    const auto copy = read_registry_password(context.state_dir, host);
    if (account.password.file.empty() || !copy || copy->empty()) continue;
    ASSIGN_OR_RETURN(const auto password,
                     read_password(registry_password_key(host), account.password));
    if (password == *copy) continue;
    lines.push_back({.action = PlanAction::ChangeSetting,
                     .target = registry_password_key(host),
                     .detail = "(hidden)",
                     .consequence = "applied online"});
  }
  return {};
}

Result<protocol::ImageSources> load_image_sources(const ClusterContext& context) {
  protocol::ImageSources sources{.archives = install::list_archives(installed::images_directory())};
  for (const auto& [host, account] : context.config.registries) {
    ASSIGN_OR_RETURN(const auto password, read_registry_password(context.state_dir, host));
    if (!password.empty())
      sources.logins.push_back({host, registry_auth(host, account.user, password)});
  }
  add_manager_archive(context, sources);
  return sources;
}

}  // namespace skep::coordinator
