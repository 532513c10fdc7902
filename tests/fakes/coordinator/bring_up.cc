#include "tests/fakes/coordinator/bring_up.h"

#include <algorithm>
#include <utility>

#include "tests/fakes/coordinator/fake_credentials.h"

namespace skep::coordinator {
namespace {

constexpr Duration kStep{100};
constexpr Duration kSshProbeDuration{300};
constexpr Duration kInstallDuration{1'500};
constexpr Duration kProviderCallDuration{50};

}  // namespace

NodeId node(int number) {
  return NodeId("sw" + std::to_string(number));
}

Config three_nodes() {
  Config config;
  config.path = "skep.yaml";
  config.cluster = "vega";
  for (int i = 1; i <= 3; ++i) config.nodes.push_back({.name = node(i)});
  config.consul.image = "consul:1.15";
  config.galera.image = "skep/mariadb:10.11";
  config.client.image = "skep/proxy:1";
  config.probe_image = "skep/probe:1";
  return config;
}

BringUp::BringUp(Config config) : config_(std::move(config)), ledger_(make_memory_ledger()) {
  now_ = {.tick = Tick(Duration(1'000'000)), .utc = Utc(Duration(1'790'000'000'000))};
  const auto written = ledger_->put({{fact::kClusterId, ClusterId("00112233aabbccdd")},
                                     {fact::kTerm, 1U},
                                     {fact::kInstanceId, InstanceId("first")}});
  (void)written;
  for (const NodeConfig& entry : config_.nodes) agent(entry.name);
}

fakes::FakeAgent& BringUp::agent(const NodeId& machine) {
  auto& slot = agents_[machine];
  if (!slot) {
    slot = std::make_unique<fakes::FakeAgent>(machine, cluster);
    all_.push_back(slot.get());
  }
  return *slot;
}

Result<void> BringUp::destroy(const DestroyMachine& call) {
  auto result = provider.destroy(call.node, call.machine_id);
  if (provider.exists(call.node)) return result;
  installer.forget(call.node);
  std::erase(all_, &agent(call.node));
  agents_.erase(call.node);
  return result;
}

void BringUp::start_core(const Request& request) {
  core_.emplace(config_, request, read_cluster_state(*ledger_), sample_keyring(ledger_->facts()),
                "1", now_);
  scheduled_.clear();
  admitted_.clear();
  listening_ = false;
  for (auto& [name, agent] : agents_) agent->disconnect();
}

View BringUp::run(Request request, Duration limit) {
  writes_ = 0;
  killed_ = false;
  start_core(request);
  bool alive = dispatch(Started{});
  const Tick started = now_.tick;
  while (!killed_ && now_.tick - started < limit) {
    if (!alive) {
      crash_after_write_ = 0;
      ++restarts_;
      start_core(request);
      alive = dispatch(Started{});
      continue;
    }
    if (core_->finished()) break;
    if (on_step) on_step(now_.tick - started);
    advance(kStep);
    std::vector<Event> due;
    for (ScheduledEvent& entry : scheduled_) {
      if (entry.at <= now_.tick) due.push_back(entry.event);
    }
    std::erase_if(scheduled_, [&](const ScheduledEvent& entry) { return entry.at <= now_.tick; });
    for (auto& [name, agent] : agents_) {
      if (!listening_ || !admitted_.contains(name)) continue;
      for (auto& message : agent->take_messages())
        due.push_back(MessageReceived{name, std::move(message)});
    }
    due.push_back(TimerTick{});
    for (const Event& event : due) {
      alive = dispatch(event);
      if (!alive || core_->finished()) break;
    }
  }
  return core_->view(now_);
}

void BringUp::advance(Duration time) {
  for (Duration left = time; left.count() > 0; left -= kStep) {
    now_.tick += kStep;
    now_.utc += kStep;
    step_agents();
  }
}

void BringUp::step_agents() {
  for (auto& [name, agent] : agents_) {
    const bool powered = provider.is_running(name) && installer.installed(name);
    // An agent that lost power reboots as soon as the provider has its machine running.
    if (powered && !agent->is_on()) agent->boot(now_.tick);
    agent->step(now_.tick, all_);
  }
}

void BringUp::power_off(const NodeId& machine) {
  (void)provider.power_off(machine);
  agent(machine).power_off();
}

void BringUp::start(int number) {
  const auto started = provider.order({.name = node(number)}, "");
  (void)started;
  agent(number).boot(now_.tick);
  if (listening_) agent(number).connect();
}

bool BringUp::dispatch(const Event& event) {
  std::vector<Event> queue{event};
  while (!queue.empty()) {
    std::vector<Event> next{queue.front()};
    queue.erase(queue.begin());
    if (std::exchange(observed_commands_, commands) != commands ||
        std::holds_alternative<Started>(next.front()))
      next.insert(next.begin(), CommandsObserved{commands});
    for (const Action& action : core_->handle(next, now_)) {
      if (const auto* sign = std::get_if<SignCertificates>(&action)) {
        queue.push_back(fake_signatures(*sign));
      } else if (const auto* create = std::get_if<CreateMaterial>(&action)) {
        queue.push_back(MaterialStored{create->id, fake_material(create->id)});
      } else if (const auto* listen = std::get_if<Listen>(&action)) {
        listening_ = true;
        queue.push_back(Listening{"tcp://" + listen->address + ":7411"});
        for (auto& [name, agent] : agents_) agent->connect();
      } else if (!execute(action)) {
        return false;
      }
    }
  }
  return true;
}

bool BringUp::execute(const Action& action) {
  const auto after = [&](Duration duration, Event event) {
    scheduled_.push_back({now_.tick + duration, std::move(event)});
  };
  if (const auto* call = std::get_if<Save>(&action)) {
    const auto written = write(*ledger_, call->entries);
    (void)written;
    killed_ = kills_after_write && kills_after_write();
    return ++writes_ != crash_after_write_ && !killed_;
  }
  if (const auto* call = std::get_if<LogEvent>(&action)) {
    const auto recorded = ledger_->record(call->event);
    (void)recorded;
  }
  if (std::holds_alternative<PrepareEnvironment>(action))
    after(kProviderCallDuration, EnvironmentPrepared{provider.prepare()});
  if (const auto* call = std::get_if<DescribeMachines>(&action))
    after(kProviderCallDuration, MachinesDescribed{provider.describe(call->nodes)});
  if (const auto* call = std::get_if<OrderMachine>(&action)) {
    after(order_duration,
          MachineOrdered{call->node.name, provider.order(call->node, call->approval)});
  }
  if (const auto* call = std::get_if<DestroyMachine>(&action))
    after(kProviderCallDuration, MachineDestroyed{call->node, destroy(*call)});
  if (const auto* call = std::get_if<PowerOffMachine>(&action)) {
    power_off(call->node);
    after(kProviderCallDuration, MachinePoweredOff{call->node, {}});
  }
  if (const auto* call = std::get_if<ApproveMachine>(&action))
    after(kProviderCallDuration,
          MachineApproved{call->node, provider.approve(call->successor, call->limit)});
  if (const auto* call = std::get_if<ForgetMachine>(&action)) admitted_.erase(call->node);
  if (const auto* call = std::get_if<CheckSsh>(&action)) {
    after(kSshProbeDuration,
          SshChecked{call->machine.node, installer.check_reachable(call->machine)});
  }
  if (const auto* call = std::get_if<InstallAgent>(&action)) {
    auto enrolled = installer.install(call->machine, call->enrollment);
    if (enrolled) agent(call->machine.node).version = "1";
    after(kInstallDuration, AgentInstalled{call->machine.node, std::move(enrolled)});
  }
  if (const auto* call = std::get_if<DeliverImages>(&action)) {
    after(kInstallDuration,
          ImagesDelivered{call->machine.node,
                          installer.deliver_images(call->machine, call->archives)});
  }
  if (const auto* call = std::get_if<AuthorizeAgent>(&action)) {
    admitted_[call->node] = call->key;
    agent(call->node).disconnect();
    if (listening_) agent(call->node).connect();
  }
  if (const auto* call = std::get_if<Send>(&action)) {
    if (const auto* assign = std::get_if<protocol::Assign>(&call->message)) {
      agent(call->node).receive(*assign, now_.tick);
    } else if (const auto* requested = std::get_if<protocol::LogRequest>(&call->message)) {
      agent(call->node).receive(*requested);
    }
  }
  return true;
}

}  // namespace skep::coordinator
