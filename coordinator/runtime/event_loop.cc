#include "coordinator/runtime/event_loop.h"

#include <poll.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <type_traits>
#include <utility>
#include <variant>

#include "common/log.h"
#include "common/random.h"
#include "common/reasons/agent.h"
#include "common/time.h"
#include "coordinator/api/control/command_file.h"
#include "coordinator/model/limits.h"
#include "coordinator/pki/account_store.h"
#include "coordinator/pki/client_certificate.h"
#include "coordinator/pki/credential_store.h"
#include "coordinator/pki/import_login.h"
#include "coordinator/pki/operator_certificate.h"
#include "coordinator/pki/repository_access.h"
#include "coordinator/pki/site_secrets.h"
#include "coordinator/policy/security/client_tls.h"
#include "coordinator/runtime/checked_install.h"
#include "coordinator/runtime/this_process.h"
#include "coordinator/store/identity.h"
#include "protocol/encoding/codec.h"

namespace skep::coordinator {
namespace {

/// Keeps a flood of messages from starving the rest of the loop.
constexpr std::size_t kMaxMessagesPerBatch = 256;
constexpr Duration kBindTimeout{5'000};
constexpr Duration kCommandPollInterval{1'000};

/// Performs the effects that block, and therefore run on a worker thread.
struct BlockingCall {
  Provider& provider;
  Installer& installer;

  Event operator()(const PrepareEnvironment&) const {
    return EnvironmentPrepared{provider.prepare()};
  }
  Event operator()(const DescribeMachines& effect) const {
    return MachinesDescribed{provider.describe(effect.nodes)};
  }
  Event operator()(const OrderMachine& effect) const {
    return MachineOrdered{effect.node.name, provider.order(effect.node, effect.approval)};
  }
  Event operator()(const DestroyMachine& effect) const {
    return MachineDestroyed{effect.node, provider.destroy(effect.node, effect.machine_id)};
  }
  Event operator()(const PowerOffMachine& effect) const {
    return MachinePoweredOff{effect.node, provider.power_off(effect.node)};
  }
  Event operator()(const ApproveMachine& effect) const {
    return MachineApproved{effect.node, provider.approve(effect.successor, effect.limit)};
  }
  Event operator()(const CheckSsh& effect) const {
    return SshChecked{effect.machine.node, installer.check_reachable(effect.machine)};
  }
  Event operator()(const DeliverImages& effect) const {
    return ImagesDelivered{effect.machine.node,
                           installer.deliver_images(effect.machine, effect.archives)};
  }
  Event operator()(const InstallAgent& effect) const {
    return check_and_install(installer, effect);
  }
};

}  // namespace

EventLoop::EventLoop(Core& core, Dependencies dependencies, const RunHooks& hooks, Clock& clock,
                     bool read_only)
    : core_(core),
      dependencies_(std::move(dependencies)),
      hooks_(hooks),
      clock_(clock),
      read_only_(read_only) {}

Result<View> EventLoop::run() {
  commands_ = read_command_reports(dependencies_.directory);
  RETURN_IF_ERROR(dispatch(std::array<Event, 2>{CommandsObserved{commands_}, Started{}}));
  while (!core_.finished()) {
    publish_view(false);
    const bool woken = wait();
    if (pending_listen_) listen();
    RETURN_IF_ERROR(receive_messages());
    RETURN_IF_ERROR(collect_results());
    RETURN_IF_ERROR(observe_commands(/*force=*/woken));
    // A waiting client should get a current view.
    if (woken) publish_view(true);
    const bool stopped = hooks_.should_stop && hooks_.should_stop();
    RETURN_IF_ERROR(dispatch(stopped ? Event{Interrupted{}} : Event{TimerTick{}}));
  }
  publish_view(true);
  return core_.view(clock_.now());
}

Result<void> EventLoop::dispatch(std::span<const Event> events) {
  dirty_ = dirty_ || std::ranges::any_of(events, [](const Event& event) {
             return !std::holds_alternative<TimerTick>(event);
           });
  auto actions = core_.handle(events, clock_.now());
  while (true) {
    for (const Action& action : actions) {
      // If a ledger write fails, the effects that depend on it must not run.
      RETURN_IF_ERROR(execute(action));
    }
    if (local_events_.empty()) return {};
    const Event next = std::move(local_events_.front());
    local_events_.pop_front();
    actions = core_.handle(next, clock_.now());
  }
}

Result<void> EventLoop::execute(const Action& action) {
  struct Executor {
    EventLoop& loop;
    const std::string& directory = loop.dependencies_.directory;
    Utc now = loop.clock_.now().utc;
    Result<void> operator()(const Listen& effect) const {
      loop.pending_listen_ = effect;
      loop.listen_requested_at_ = loop.clock_.now().tick;
      loop.listen();
      return {};
    }
    Result<void> operator()(const ForgetMachine& effect) const {
      loop.agent_keys_.erase(effect.node);
      loop.relays_.erase(effect.node);
      if (loop.router_) loop.router_->revoke(effect.node);
      return {};
    }
    Result<void> operator()(const AuthorizeAgent& effect) const {
      loop.agent_keys_[effect.node] = effect.key;
      if (loop.router_) loop.router_->admit(effect.node, effect.key);
      return {};
    }
    Result<void> operator()(const OpenRelay& effect) const {
      loop.open_relay(effect.machine);
      return {};
    }
    Result<void> operator()(const SignCertificates& effect) const { return loop.sign(effect); }
    Result<void> operator()(const CreateMaterial& effect) const {
      return loop.report_material(effect.id, create_credential(directory, effect.id, now));
    }
    Result<void> operator()(const RenewAuthority& effect) const {
      return loop.report_material(effect.id, renew_authority(directory, effect.id, now));
    }
    Result<void> operator()(const DeleteMaterial& effect) const {
      return delete_credential(directory, effect.id);
    }
    Result<void> operator()(const Send& effect) const {
      loop.send(effect.node, effect.message);
      return {};
    }
    Result<void> operator()(const Save& effect) const {
      return write(loop.dependencies_.ledger, effect.entries);
    }
    Result<void> operator()(const LogEvent& effect) const {
      return loop.dependencies_.ledger.record(effect.event);
    }
    Result<void> operator()(const Finish&) const { return {}; }
  };
  return std::visit(
      [this]<typename Effect>(const Effect& effect) -> Result<void> {
        if constexpr (std::is_invocable_v<BlockingCall, Effect>) {
          const BlockingCall call{dependencies_.provider, dependencies_.installer};
          workers_.submit([call, effect] { return call(effect); });
          return {};
        } else {
          return Executor{*this}(effect);
        }
      },
      action);
}

Result<void> EventLoop::sign(const SignCertificates& effect) {
  const std::string& directory = dependencies_.directory;
  local_events_.push_back(CertificatesSigned{effect.node, sign_drafts(directory, effect.drafts)});
  const auto engine = protocol::TrustDomain::Engine;
  if (std::ranges::count(effect.drafts, engine, &IssuedCertificate::domain) == 0) return {};
  // The operator's certificate follows those of the engines through renewals and rotations.
  return ensure_operator_certificate(directory, dependencies_.ledger.facts(), clock_.now().utc);
}

Result<void> EventLoop::report_material(CredentialVersion id, Result<Material> material) {
  if (!material) return std::move(material).error();
  local_events_.push_back(MaterialStored{id, std::move(*material)});
  return {};
}

void EventLoop::listen() {
  const std::string port = pending_listen_->port == 0 ? "*" : std::to_string(pending_listen_->port);
  router_.reset();
  const auto own = read_credential(dependencies_.directory, pending_listen_->key);
  auto router = own ? protocol::bind_router("tcp://" + pending_listen_->address + ":" + port,
                                            {own->public_part, own->secret})
                    : Result<std::unique_ptr<protocol::Router>>(own.error());
  // The previous command may still be closing its socket.
  const bool retry = !router && router.error().code == Code::Unavailable &&
                     clock_.now().tick - listen_requested_at_ < kBindTimeout;
  if (retry) return;
  pending_listen_.reset();
  if (!router) {
    local_events_.push_back(Listening{std::move(router).error()});
    return;
  }
  router_ = std::move(*router);
  for (const auto& [node, agent_key] : agent_keys_) router_->admit(node, agent_key);
  local_events_.push_back(Listening{router_->endpoint()});
}

void EventLoop::open_relay(const Machine& machine) {
  if (!router_) return;  // The core asks again after the Listening event.
  const auto known = relays_.find(machine.node);
  if (known != relays_.end() && known->second.is_running()) return;
  auto relay = Relay::open(dependencies_.directory, machine, router_->endpoint(),
                           dependencies_.ledger.get(fact::kTerm));
  if (!relay) {
    // The core will find the agent silent, check SSH and request the relay again.
    log::warn("relay_failed", {{"node", machine.node.value}, {"error", relay.error().message}});
    return;
  }
  relays_.insert_or_assign(machine.node, std::move(*relay));
}

void EventLoop::send(const NodeId& node, const protocol::Message& message) {
  if (!router_) return;
  // An agent reads nothing from beyond the next minor version, but ignores unknown fields.
  const auto known = agent_protocols_.find(node);
  const std::uint32_t version = known == agent_protocols_.end()
                                    ? protocol::kVersion
                                    : std::min(protocol::kVersion, known->second + 1);
  const auto sent = router_->send(node, protocol::encode(++sequence_, message, version));
  // The agent is disconnected. The core resends a spec until it is acknowledged.
  if (!sent) log::info("message_not_sent", {{"node", node.value}, {"error", sent.error().message}});
}

Result<void> EventLoop::receive_messages() {
  if (!router_) return {};
  std::vector<Event> events;
  for (std::size_t i = 0; i < kMaxMessagesPerBatch; ++i) {
    auto received = router_->receive();
    unread_ = received.has_value();
    if (!received) break;
    auto envelope = protocol::decode(received->bytes);
    if (!envelope) {
      log::warn("message_decode_failed",
                {{"node", received->from.value}, {"error", envelope.error().message}});
      if (envelope.error().code == Code::NotFound && !protocol::is_refusal(received->bytes)) {
        send(received->from, protocol::Refusal{.message = envelope.error().message,
                                               .reason = Reason::MalformedMessage});
      }
      continue;
    }
    agent_protocols_[received->from] = envelope->version;
    events.emplace_back(MessageReceived{received->from, std::move(envelope->message)});
  }
  return events.empty() ? Result<void>{} : dispatch(events);
}

Result<void> EventLoop::collect_results() {
  // A read-only run makes no other SSH call, so only the end of a relay tells it to stop waiting.
  for (auto& [node, relay] : relays_) {
    if (!read_only_ || relay.is_running()) continue;
    const std::string failure = relay.failure();
    const SshChecked ended{
        node, Error{Code::Unavailable, failure.empty() ? "cannot connect to the agent" : failure}};
    relays_.erase(ended.node);
    return dispatch(ended);
  }
  while (auto event = workers_.results().try_take()) {
    RETURN_IF_ERROR(dispatch(*event));
    if (core_.finished()) return {};
  }
  return {};
}

Result<void> EventLoop::observe_commands(bool force) {
  const Tick now = clock_.now().tick;
  if (!force && now - commands_read_at_ < kCommandPollInterval) return {};
  commands_read_at_ = now;
  CommandReports reports = read_command_reports(dependencies_.directory);
  if (reports == commands_) return {};
  commands_ = std::move(reports);
  return dispatch(CommandsObserved{commands_});
}

bool EventLoop::wait() {
  std::array<pollfd, 3> descriptors{
      pollfd{.fd = workers_.results().descriptor(), .events = POLLIN, .revents = 0},
      pollfd{.fd = router_ ? router_->descriptor() : -1, .events = POLLIN, .revents = 0},
      pollfd{.fd = hooks_.wake_fd, .events = POLLIN, .revents = 0}};
  // The caller checks all sources regardless, because ZeroMQ's descriptor is edge-triggered.
  const int wait_ms = unread_ ? 0 : static_cast<int>(kLoopInterval.count());
  [[maybe_unused]] const int ready = ::poll(descriptors.data(), descriptors.size(), wait_ms);
  return descriptors.back().revents != 0;
}

void EventLoop::publish_view(bool force) {
  if (!hooks_.on_view) return;
  const Now now = clock_.now();
  const Duration since = published_at_ ? now.tick - *published_at_ : kHeartbeatInterval;
  // Displayed ages keep advancing even without events.
  constexpr Duration kIdleViewInterval{1'000};
  const bool due = dirty_ ? since >= kLoopInterval : since >= kIdleViewInterval;
  if (!force && !due) return;
  dirty_ = false;
  published_at_ = now.tick;
  hooks_.on_view(core_.view(now));
}

namespace {

/// Loads or creates the keys. A read-only run creates nothing and tolerates missing keys.
Result<Keyring> load_keyring(const Dependencies& dependencies, bool read_only) {
  if (read_only) return read_keyring(dependencies.directory);
  SystemRandom random;
  RETURN_IF_ERROR(load_or_create_identity(dependencies.ledger, random));
  const Facts& facts = dependencies.ledger.facts();
  const Utc now = SystemClock().now().utc;
  auto keyring = open_keyring(dependencies.directory, facts, now);
  if (!keyring) return keyring;
  RETURN_IF_ERROR(ensure_operator_certificate(dependencies.directory, facts, now));
  return keyring;
}

/// Each step of `skep rotate client-ca` is a run of its own, so the file need not change during
/// one.
Result<void> update_client_ca(const Config& config, const Dependencies& dependencies,
                              bool read_only) {
  if (read_only) return {};
  const Keyring keyring = read_keyring(dependencies.directory);
  return publish_client_ca(dependencies.directory,
                           client_authorities(config, dependencies.ledger.facts(), keyring));
}

}  // namespace

Result<View> run_coordinator(const Config& config, const Request& request,
                             const Dependencies& dependencies, const RunHooks& hooks) {
  if (dependencies.directory.empty()) return Error{Code::Internal, "no state directory was given"};
  const bool read_only = request.kind() == RunKind::Observe;
  ASSIGN_OR_RETURN(auto keyring, load_keyring(dependencies, read_only));
  Config complete = config;
  complete.own_addresses = own_addresses();
  SystemRandom random;
  auto loaded = load_accounts(dependencies.directory, dependencies.ledger.facts(), request, random,
                              complete.accounts);
  if (!loaded) return std::move(loaded).error();
  loaded = load_supplied_certificate(dependencies.directory, complete.client_tls);
  if (!loaded && !read_only) return std::move(loaded).error();
  const auto access = read_repository_access(dependencies.directory);
  if (!access && !read_only) return access.error();
  if (access) complete.backup.access = *access;
  const auto& import_change = request.options<RecordRequest>().live_import;
  complete.live_import = read_import_logins(
      dependencies
          .directory)[import_change ? import_change->id : dependencies.ledger.get(fact::kImportId)];
  complete.site_secrets = read_site_secrets(dependencies.directory);
  if (!read_only)
    RETURN_IF_ERROR(check_site_passwords(complete.site_secrets, dependencies.ledger.facts()));
  RETURN_IF_ERROR(update_client_ca(complete, dependencies, read_only));
  SystemClock clock;
  Core core(complete, request, read_cluster_state(dependencies.ledger), std::move(keyring),
            dependencies.agent_version, clock.now());
  EventLoop loop(core, dependencies, hooks, clock, read_only);
  auto view = loop.run();
  if (auto published = update_client_ca(complete, dependencies, read_only); view && !published)
    return std::move(published).error();
  return view;
}

}  // namespace skep::coordinator
