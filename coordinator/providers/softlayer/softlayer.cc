#include "coordinator/providers/softlayer/softlayer.h"

#include <nlohmann/json.hpp>
#include <set>
#include <thread>

#include "common/explanation.h"
#include "common/files.h"
#include "common/json.h"
#include "common/reason.h"
#include "coordinator/providers/local/driver.h"
#include "coordinator/providers/local/tool.h"
#include "coordinator/providers/softlayer/catalog.h"
#include "coordinator/providers/softlayer/curl_client.h"

namespace skep::coordinator {
namespace {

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
      .ca = config.ca});
}

softlayer::Dependencies make_dependencies(const Clock& clock, Random& random) {
  return {.clock = clock, .random = random, .sleep = [](Duration time) {
            std::this_thread::sleep_for(time);
          }};
}

/// Prefixes an authentication error with the location of softlayer.credentials.
Error with_credentials_line(Error error, const Config& config) {
  const auto line = config.softlayer.lines.find("credentials");
  if (error.code != Code::Denied || line == config.softlayer.lines.end()) return error;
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

}  // namespace

SoftLayerProvider::SoftLayerProvider(const Config& config, std::unique_ptr<Ledger> ledger,
                                     Options options)
    : config_(config),
      options_(std::move(options)),
      ledger_(std::move(ledger)),
      client_(make_http_client(config.softlayer)),
      api_(*client_, make_dependencies(clock_, random_),
           [this] { return softlayer::load_credentials(config_.softlayer.credentials); }),
      journal_(*ledger_),
      provisioner_(config, *ledger_, api_, make_dependencies(clock_, random_)),
      canceller_(config, *ledger_, api_, make_dependencies(clock_, random_)) {}

SoftLayerProvider::~SoftLayerProvider() = default;

std::string SoftLayerProvider::private_key_path() const {
  const std::string& given = config_.softlayer.ssh_key;
  constexpr std::string_view kPublic = ".pub";
  if (given.empty()) return options_.state_directory + "/softlayer/ssh_key";
  return given.ends_with(kPublic) ? given.substr(0, given.size() - kPublic.size()) : given;
}

Result<softlayer::PublicKey> SoftLayerProvider::public_key() const {
  const std::string path = private_key_path() + ".pub";
  auto text = read_file(path, kib(16));
  if (!text) return std::move(text).error();
  if (!*text) return Error{Code::NotFound, path + ": no such file"};
  auto output = local::run_tool({"ssh-keygen", "-l", "-E", "md5", "-f", path});
  if (!output) return std::move(output).error();
  auto fingerprint = softlayer::parse_fingerprint(*output);
  if (!fingerprint) return std::move(fingerprint).error().within(path);
  std::string line = **text;
  while (line.ends_with('\n')) line.pop_back();
  return softlayer::PublicKey{.text = std::move(line), .fingerprint = std::move(*fingerprint)};
}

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
  const ProviderEnvironment environment{.private_subnet = config_.private_subnet};
  if (provisioner_.nodes_to_order().empty()) return environment;
  auto errors = check_catalog();
  if (!errors) return std::move(errors).error();
  if (!errors->empty()) return Error{Code::Invalid, format_errors(config_, *errors)};
  softlayer::OrderOptions order_options;
  if (!options_.approved.empty()) {
    // Fetch current prices: a service may be resuming with an approval that is days old.
    auto quotes = prices(provisioner_.nodes_to_order());
    if (!quotes) return std::move(quotes).error();
    order_options.may_order = true;
    order_options.approved =
        softlayer::approved_nodes(options_.approved, make_approval(config_, *quotes));
  }
  if (const std::string& path = config_.softlayer.user_data; !path.empty()) {
    auto text = read_file(path, Bytes{softlayer::kMaxUserDataBytes});
    if (!text) return std::move(text).error();
    if (!*text) return Error{Code::Invalid, "softlayer.user_data: " + path + ": no such file"};
    order_options.user_data = std::move(**text);
    const auto marked = softlayer::add_marker({}, order_options.user_data);
    if (!marked) return Error(marked.error()).within("softlayer.user_data");
  }
  if (config_.softlayer.ssh_key.empty()) {
    auto created = make_directory(options_.state_directory + "/softlayer", 0700);
    if (created) created = local::ensure_ssh_key(private_key_path(), "skep " + config_.cluster);
    if (!created) return std::move(created).error();
  }
  auto key = public_key();
  if (!key) return std::move(key).error().within("softlayer.ssh_key");
  auto id = softlayer::ensure_key(api_, journal_, *key, "skep " + config_.cluster);
  if (!id) return std::move(id).error();
  order_options.keys = {*id};
  provisioner_.set_options(std::move(order_options));
  return environment;
}

Machine SoftLayerProvider::to_machine(const NodeId& node, const softlayer::Guest& guest) const {
  return {.node = node,
          .kind = "guest",
          .running = false,
          .ssh_address =
              config_.softlayer.ssh_over_public ? guest.public_address : guest.private_address,
          .ssh_user = "root",
          .ssh_key = private_key_path(),
          .private_address = guest.private_address,
          .message = ""};
}

Result<Machine> SoftLayerProvider::order(const NodeId& node) {
  auto status = provisioner_.order(node);
  if (!status) return std::move(status).error();
  if (status->step == OrderStep::Blocked) {
    return refusal(status->reason, status->message, status->explanation);
  }
  Machine machine = to_machine(node, status->guest);
  machine.running = status->step == OrderStep::Ready;
  machine.message = status->message;
  return machine;
}

Result<std::vector<Machine>> SoftLayerProvider::describe() {
  // Avoid needing credentials or the network before the first order.
  if (!provisioner_.has_purchases()) return std::vector<Machine>{};
  auto statuses = provisioner_.statuses();
  if (!statuses) return std::move(statuses).error();
  std::vector<Machine> result;
  for (const OrderStatus& status : *statuses) {
    Machine machine = to_machine(status.node, status.guest);
    machine.running = status.step == OrderStep::Ready;
    machine.may_run = status.may_run;
    machine.message = full_text(status.message, status.explanation);
    result.push_back(std::move(machine));
  }
  return result;
}

std::vector<NodeId> SoftLayerProvider::purchased_nodes() {
  std::set<NodeId> nodes;
  for (const softlayer::Purchase& purchase : journal_.purchases()) {
    if (journal_.current_purchase(purchase.node)) nodes.insert(purchase.node);
  }
  return {nodes.begin(), nodes.end()};
}

Result<std::vector<softlayer::Quote>> SoftLayerProvider::prices(std::span<const NodeId> nodes) {
  return softlayer::fetch_quotes(api_, config_, nodes);
}

std::string SoftLayerProvider::generated_key_fingerprint() const {
  if (!config_.softlayer.ssh_key.empty()) return "";
  const auto key = public_key();
  return key ? key->fingerprint : "";
}

Result<void> SoftLayerProvider::remove_key() {
  auto key = public_key();
  // If there is no public key, none was uploaded.
  if (!key) return {};
  return softlayer::remove_key(api_, journal_, key->fingerprint);
}

}  // namespace skep::coordinator
