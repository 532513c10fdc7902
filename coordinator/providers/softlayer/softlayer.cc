#include "coordinator/providers/softlayer/softlayer.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <thread>

#include "common/ca_bundle.h"
#include "common/explanation.h"
#include "common/files.h"
#include "common/json.h"
#include "common/machine_name.h"
#include "common/reasons/commands.h"
#include "common/reasons/providers.h"
#include "common/strings.h"
#include "coordinator/providers/softlayer/approval.h"
#include "coordinator/providers/softlayer/catalog.h"
#include "coordinator/providers/softlayer/curl_client.h"
#include "coordinator/providers/ssh_keys.h"
#include "coordinator/ssh/ssh_installer.h"

namespace skep::coordinator {
namespace {

using softlayer::OrderOptions;
using softlayer::OrderStatus;
using softlayer::OrderStep;

std::string base_url(const SoftLayerConfig& config) {
  if (config.endpoint == "public") return softlayer::kEndpoints.public_base;
  if (config.endpoint == "private") return softlayer::kEndpoints.private_base;
  return config.endpoint.ends_with('/') ? config.endpoint : config.endpoint + "/";
}

std::unique_ptr<softlayer::HttpClient> make_http_client(const SoftLayerConfig& config) {
  return std::make_unique<softlayer::CurlClient>(softlayer::CurlClient::Options{
      .base = base_url(config),
      .token_endpoint =
          config.token_endpoint.empty() ? softlayer::kEndpoints.tokens : config.token_endpoint,
      .proxy = config.proxy,
      .ca = config.ca.empty() ? ca_bundle_path() : config.ca});
}

softlayer::Dependencies make_dependencies(const Clock& clock, Random& random) {
  return {.clock = clock, .random = random, .sleep = [](Duration time) {
            std::this_thread::sleep_for(time);
          }};
}

/// Prefixes an authentication error with the location of softlayer.credentials.
Error with_credentials_line(Error error, const Config& config) {
  const auto line = softlayer_config(config).lines.find("credentials");
  if (error.code != Code::Denied || line == softlayer_config(config).lines.end()) return error;
  return std::move(error).within(config.path + ":" + std::to_string(line->second) +
                                 ": softlayer.credentials");
}

std::string format_errors(const Config& config, const std::vector<Diagnostic>& errors) {
  std::string text;
  for (const Diagnostic& item : errors) {
    text += (text.empty() ? "" : "; ") + config.path + ":" + std::to_string(item.line) + ": " +
            item.key + ": " + item.message;
  }
  return text;
}

/// Returns "" for an empty `path`. Fails if the file cannot carry an owner marker.
Result<std::string> read_user_data(const std::string& path) {
  if (path.empty()) return std::string();
  ASSIGN_OR_RETURN(auto text, read_file(path, Bytes{softlayer::kMaxUserDataBytes}));
  if (!text) return Error{Code::Invalid, path + ": no such file"};
  RETURN_IF_ERROR(softlayer::add_marker({}, *text));
  return std::move(*text);
}

}  // namespace

SoftLayerProvider::SoftLayerProvider(const Config& config, std::unique_ptr<Ledger> ledger,
                                     std::string state_directory)
    : config_(config),
      state_directory_(std::move(state_directory)),
      ledger_(std::move(ledger)),
      client_(make_http_client(softlayer_config(config))),
      api_(*client_, make_dependencies(clock_, random_),
           [this] { return softlayer::load_credentials(softlayer_config(config_).credentials); }),
      journal_(*ledger_),
      provisioner_(config, journal_, api_, make_dependencies(clock_, random_)),
      canceller_(config, journal_, api_, make_dependencies(clock_, random_)),
      access_(config, state_directory_),
      account_(journal_, canceller_, access_) {}

SoftLayerProvider::~SoftLayerProvider() = default;

Result<std::vector<Diagnostic>> SoftLayerProvider::check_catalog() {
  const softlayer::Request options_request = softlayer::get_options();
  const softlayer::ApiResponse options = api_.call(options_request);
  if (!options.ok())
    return with_credentials_line(to_error(options, options_request.action), config_);
  Json vlans = Json::array();
  if (const auto ids = softlayer::configured_vlans(config_); !ids.empty()) {
    const softlayer::Request vlans_request = softlayer::list_vlans(ids);
    softlayer::ApiResponse response = api_.call(vlans_request);
    if (!response.ok()) return to_error(response, vlans_request.action);
    vlans = std::move(response.value);
  }
  return softlayer::check_catalog(config_, options.value, vlans);
}

Result<ProviderEnvironment> SoftLayerProvider::prepare() {
  ProviderEnvironment environment{.private_subnet = config_.private_subnet};
  const std::vector<NodeId> purchased = journal_.purchased_nodes();
  const auto has_guest = [&](const NodeConfig& node) {
    return std::ranges::count(purchased, configured_name(node.name), configured_name) > 0;
  };
  if (std::ranges::all_of(config_.nodes, has_guest)) return environment;
  ASSIGN_OR_RETURN(auto errors, check_catalog());
  if (!errors.empty()) return Error{Code::Invalid, format_errors(config_, errors)};
  RETURN_IF_ERROR(order_options());
  return environment;
}

std::map<NodeId, MachineSize> SoftLayerProvider::sizes(std::span<const NodeConfig> nodes) {
  std::map<NodeId, MachineSize> all;
  for (const NodeConfig& node : nodes) {
    const GuestShape& shape = guest_shape(node);
    // The flavor B1_2X4X25 has 2 cores, 4 GiB of memory and a boot disk of 25 GB.
    const auto flavor_memory = parse_integer<std::uint32_t>(text_between(shape.flavor, "X", "X"));
    MachineSize& size = all[node.name];
    size.memory = shape.flavor.empty() ? shape.memory : gib(flavor_memory.value_or(0));
    for (const std::uint32_t disk : shape.disks_gb) size.disk = std::max(size.disk, gib(disk));
  }
  return all;
}

Result<PriceQuote> SoftLayerProvider::quote(std::span<const NodeConfig> nodes) {
  if (nodes.empty()) return PriceQuote{};
  ASSIGN_OR_RETURN(auto errors, check_catalog());
  if (!errors.empty()) return PriceQuote{.errors = std::move(errors)};
  ASSIGN_OR_RETURN(const auto prices, softlayer::fetch_quotes(api_, config_, nodes));
  PriceQuote result{.lines = softlayer::plan_lines(prices)};
  for (const softlayer::Quote& price : prices) {
    for (const NodeId& name : price.nodes) {
      const NodeConfig& node = *std::ranges::find(nodes, name, &NodeConfig::name);
      result.approval[name] = approval_digest(config_, node, price, journal_.guests_bought(name));
    }
  }
  return result;
}

/// A setup fee counts as part of the first hour or month.
Result<std::string> SoftLayerProvider::approve(const NodeConfig& node, const PriceLimit& limit) {
  ASSIGN_OR_RETURN(const auto prices, softlayer::fetch_quotes(api_, config_, std::span(&node, 1)));
  const softlayer::Quote& price = prices.front();
  if (price.hourly != limit.hourly || price.recurring + price.setup > limit.amount) {
    return refusal(Reason::OrderNotApproved, "a new guest costs " + softlayer::describe(price) +
                                                 ", but auto_replace.max_price is " + limit.text);
  }
  RETURN_IF_ERROR(check_route());
  return approval_digest(config_, node, price, journal_.guests_bought(node.name));
}

Result<void> SoftLayerProvider::check_route() {
  constexpr std::size_t kMaxGuestsTried = 3;
  const SoftLayerConfig& settings = softlayer_config(config_);
  if (!settings.route_check || (settings.ssh_over_public && !config_.jump_host)) return {};
  // The routing table cannot tell, because a default route may or may not lead there.
  auto probed =
      install::check_route(state_directory_, {.ssh_address = settings.route_check->address,
                                              .ssh_port = settings.route_check->port,
                                              .jump_host = config_.jump_host});
  if (probed) return {};
  const ReasonCode reason = probed.error().reason;
  // A jump host may forward to port 22 only.
  if (reason != Reason::None && reason != Reason::JumpHostRefusesForwarding) return probed;
  if (settings.ssh_over_public) return {};
  std::vector<NodeConfig> nodes;
  for (const NodeId& name : journal_.purchased_nodes()) nodes.push_back({.name = name});
  ASSIGN_OR_RETURN(const auto guests, describe(nodes));
  std::size_t tried = 0;
  for (const Machine& guest : guests) {
    if (guest.running && tried++ < kMaxGuestsTried && install::check_route(state_directory_, guest))
      return {};
  }
  return refusal(
      Reason::NoRouteToMachines, "cannot reach SoftLayer's private network, so nothing is ordered",
      {.cause = "Skep logs in to the guests at their private addresses.",
       .evidence = {probed.error().message},
       .fix = {"Connect to the account's VPN, or set ssh.jump_host to a host on that network.",
               "If only this test is blocked, set softlayer.route_check to ADDRESS:22 of one of "
               "your servers there, or to `off`."}});
}

/// Reads the user data and uploads the SSH key unless the account has it. The key's ID is never
/// cached: anybody with access to the account can delete the key between two orders.
Result<OrderOptions> SoftLayerProvider::order_options() {
  const std::lock_guard guard(key_mutex_);
  auto user_data = read_user_data(softlayer_config(config_).user_data);
  if (!user_data) return std::move(user_data).error().within("softlayer.user_data");
  RETURN_IF_ERROR(access_.generate_key());
  auto key = access_.public_key();
  if (!key) return std::move(key).error().within("softlayer.ssh_key");
  const std::string& label = softlayer_config(config_).ssh_key_label;
  ASSIGN_OR_RETURN(auto id,
                   softlayer::ensure_key(api_, journal_, *key,
                                         label.empty() ? "skep " + config_.cluster : label));
  return OrderOptions{.user_data = std::move(*user_data), .keys = {id}};
}

/// Succeeds only if the node needs a guest, and `approval` covers it.
Result<OrderOptions> SoftLayerProvider::authorize(const NodeConfig& node,
                                                  const std::string& approval) {
  if (approval.empty() || journal_.current_purchase(node.name)) {
    return softlayer::not_approved_error(false);
  }
  // Fetch the current price: a service may be resuming with an approval that is days old.
  ASSIGN_OR_RETURN(const auto prices, softlayer::fetch_quotes(api_, config_, std::span(&node, 1)));
  const std::size_t bought = journal_.guests_bought(node.name);
  if (approval != approval_digest(config_, node, prices.front(), bought)) {
    return softlayer::not_approved_error(true);
  }
  RETURN_IF_ERROR(check_route());
  ASSIGN_OR_RETURN(auto options, order_options());
  options.default_os = prices.front().shape.os;
  ASSIGN_OR_RETURN(options.placement_group,
                   placement_.choose_group(node, !journal_.purchased_nodes().empty()));
  return options;
}

Result<Machine> SoftLayerProvider::order(const NodeConfig& node, const std::string& approval) {
  ASSIGN_OR_RETURN(auto status, provisioner_.order(node, authorize(node, approval)));
  if (status.step == OrderStep::Blocked) {
    return refusal(status.reason, status.message, status.explanation);
  }
  Machine machine = access_.to_machine(node.name, status.guest);
  machine.running = status.step == OrderStep::Ready;
  machine.message = status.message;
  return machine;
}

Result<std::vector<Machine>> SoftLayerProvider::describe(std::span<const NodeConfig> nodes) {
  if (const auto facts = journal_.standby_facts()) return describe_recorded(nodes, *facts);
  // Avoid needing credentials or the network before the first order.
  if (journal_.purchases().empty()) return std::vector<Machine>{};
  ASSIGN_OR_RETURN(auto statuses, provisioner_.statuses(nodes));
  std::vector<Machine> result;
  for (const OrderStatus& status : statuses) {
    Machine machine = access_.to_machine(status.node, status.guest);
    machine.running = status.step == OrderStep::Ready;
    machine.may_run = status.may_run;
    machine.missing = status.reason == Reason::MachineNotFound;
    machine.message = full_text(status.message, status.explanation);
    result.push_back(std::move(machine));
  }
  return result;
}

Result<std::vector<Machine>> SoftLayerProvider::describe_recorded(std::span<const NodeConfig> nodes,
                                                                  const Facts& facts) {
  std::vector<Machine> machines;
  for (const NodeConfig& node : nodes) {
    softlayer::Guest guest;
    guest.private_address = facts.get(fact::kPrivateAddress.of(node.name));
    guest.public_address =
        facts.find(fact::kSshAddress.of(node.name)).value_or(guest.private_address);
    if (guest.private_address.empty()) continue;
    machines.push_back(access_.to_machine(node.name, guest));
    machines.back().running = true;
  }
  return machines;
}

Result<void> SoftLayerProvider::power_off(const NodeId& node) {
  const auto purchase = journal_.current_purchase(node);
  if (!purchase) return {};
  ASSIGN_OR_RETURN(const auto guest, api_.guest(purchase->guest));
  if (!guest || guest->halted) return {};
  const softlayer::Request request = softlayer::power_off(guest->id);
  const softlayer::ApiResponse response = api_.call(request);
  return response.ok() ? Result<void>{} : to_error(response, request.action);
}

Result<void> SoftLayerProvider::destroy(const NodeId& node, const std::string& machine_id) {
  const auto purchase = journal_.current_purchase(node);
  if (purchase && !machine_id.empty() && machine_id != std::to_string(purchase->guest)) return {};
  if (purchase && purchase->state == softlayer::PurchaseState::Unknown) {
    // Without an approval, order() only searches. The next call cancels what it has found.
    const auto search = order({.name = node}, "");
    return search ? Error{Code::Unavailable, search->message} : search.error();
  }
  ASSIGN_OR_RETURN(const auto targets, canceller_.find_guests(std::span(&node, 1)));
  for (const softlayer::CancelTarget& target : targets) {
    // cancel() would wait, but provisioning takes too long to occupy a worker.
    if (!target.guest.transaction.empty()) {
      return Error{Code::Unavailable, softlayer::describe(target.guest) +
                                          " is still billed, and cannot be cancelled during " +
                                          target.guest.transaction};
    }
    RETURN_IF_ERROR(canceller_.cancel(target));
    provisioner_.forget(node);
  }
  RETURN_IF_ERROR(forget_host_key(state_directory_, node));
  return journal_.purchased_nodes().empty() ? remove_key() : Result<void>{};
}

/// Removes the cluster's SSH key from the account, if Skep added it.
Result<void> SoftLayerProvider::remove_key() {
  const std::lock_guard guard(key_mutex_);
  const auto key = access_.public_key();
  // If there is no public key, none was uploaded.
  if (!key) return {};
  return softlayer::remove_key(api_, journal_, key->fingerprint);
}

Result<Inventory> SoftLayerProvider::discover() {
  return account_.discover(config_.nodes, clock_.now().utc);
}

Result<std::vector<Prerequisite>> SoftLayerProvider::check() {
  ASSIGN_OR_RETURN(const auto errors, check_catalog());
  std::vector<Prerequisite> results{{"SoftLayer", "credentials accepted"}};
  for (const Diagnostic& item : errors) {
    results.push_back(
        {config_.path + ":" + std::to_string(item.line), item.key + ": " + item.message, false});
  }
  if (!errors.empty()) return results;
  ASSIGN_OR_RETURN(const auto prices, softlayer::fetch_quotes(api_, config_, config_.nodes));
  for (const softlayer::Quote& price : prices) {
    results.push_back(
        {"price", softlayer::describe(price.shape) + ": " + softlayer::describe(price)});
  }
  return results;
}

}  // namespace skep::coordinator
