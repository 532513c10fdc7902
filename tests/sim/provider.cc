#include "tests/sim/provider.h"

#include "common/reasons/providers.h"
#include "protocol/encoding/state_file.h"
#include "tests/fakes/fake_archives.h"
#include "tests/sim/random_config.h"

namespace skep::sim {
namespace {

using coordinator::NodeConfig;
using MachineDescription = coordinator::Machine;

Error no_answer() {
  return {Code::Unavailable, "the provider does not answer"};
}

}  // namespace

Result<coordinator::ProviderEnvironment> SimProvider::prepare() const {
  coordinator::ProviderEnvironment environment{.private_subnet = "10.77.0.0/24"};
  if (config_.uses_hosts_provider()) return environment;
  environment.listen = environment.dial = "10.77.0.1";
  return environment;
}

MachineDescription SimProvider::description_of(const NodeConfig& node) {
  if (config_.uses_hosts_provider()) {
    return {.node = node.name,
            .kind = coordinator::kHostKind,
            .running = true,
            .ssh_address = node.address,
            .private_address = node.private_address,
            .id = node.address};
  }
  const SimMachine& machine = datacenter_.machine(node.name);
  return {.node = node.name,
          .kind = "container",
          .running = machine.is_on(),
          .ssh_address = machine.address(),
          .ssh_key = "key",
          .host_key = machine.host_key(),
          .private_address = machine.address(),
          .id = machine.id()};
}

Result<std::vector<MachineDescription>> SimProvider::describe(std::span<const NodeConfig> nodes) {
  const bool hosts = config_.uses_hosts_provider();
  if (!hosts && !last_.empty() && env_.inject(Fault::ProviderIsStale)) return last_;
  last_.clear();
  for (const NodeConfig& node : nodes) {
    if (hosts || exists(node.name)) last_.push_back(description_of(node));
  }
  return last_;
}

Result<MachineDescription> SimProvider::order(const NodeConfig& node, const std::string& approval) {
  if (config_.uses_hosts_provider()) return description_of(node);
  const bool failed = fails();
  // Half of the failures only lose the reply.
  if (failed && env_.rng.percent(50)) return no_answer();
  if (env_.unavailable.contains(node.name))
    return Error{Code::Unavailable, "the machine failed to start"};
  if (!exists(node.name)) {
    if (!can_create(node.name)) return Error{Code::Unavailable, "no quota for " + node.name.value};
    if (config_.intended.capabilities.billed && approval.empty())
      return Error{Code::Refused, "the price was not approved", Reason::OrderNotApproved};
    env_.recorder.created_machines.push_back(node.name);
    ++env_.recorder.changes;
  }
  datacenter_.create(node.name);
  if (failed) return no_answer();
  return description_of(node);
}

Result<void> SimProvider::destroy(const NodeId& node, const std::string& machine_id) {
  const bool hosts = config_.uses_hosts_provider();
  const bool failed = !hosts && fails();
  if (failed && env_.rng.percent(50)) return no_answer();
  if (exists(node) && (hosts || machine_id.empty() || machine_id == datacenter_.machine(node).id()))
    datacenter_.destroy(node);
  // A provider does not list a machine again once it has confirmed its destruction.
  std::erase_if(last_, [&](const MachineDescription& listed) { return listed.node == node; });
  if (failed) return no_answer();
  return {};
}

Result<void> SimProvider::power_off(const NodeId& node) {
  if (fails()) return no_answer();
  env_.confirmed_off.insert(node);
  datacenter_.cut_power(node);
  return {};
}

Result<void> SimProvider::reachable(const MachineDescription& target) {
  if (config_.uses_hosts_provider() && !exists(target.node) && can_create(target.node) &&
      target.host_key.empty()) {
    datacenter_.machine(target.node).set_address(target.ssh_address);
    datacenter_.create(target.node);
  }
  for (const auto& [node, machine] : datacenter_.machines()) {
    if (machine->address() == target.ssh_address && machine->is_on() && !fails()) return {};
  }
  return Error{Code::Unavailable, "connection timed out"};
}

Result<coordinator::EnrollmentResult> SimProvider::install(
    const MachineDescription& target, const coordinator::AgentEnrollment& enrollment) {
  // Installing a host under a different name is not simulated.
  if (!exists(target.node)) return Error{Code::Unavailable, "connection refused"};
  SimMachine& machine = datacenter_.machine(target.node);
  if (!machine.is_on() || fails()) return Error{Code::Unavailable, "connection reset"};
  machine.install(env_.version);
  protocol::PersistentState state;
  if (const auto text = machine.file("/var/lib/skep/state.json")) {
    auto read = protocol::decode_state(*text);
    if (!read) return std::move(read).error();
    state = *std::move(read);
  }
  if (state.cluster.empty() || state.cluster == enrollment.cluster)
    machine.enroll(enrollment.coordinator_key);
  datacenter_.agents().at(target.node)->on_installed();
  if (state.cluster.empty() && !offers_new_machines)
    return Error{Code::Unavailable, "connection reset"};
  return coordinator::EnrollmentResult{
      .agent_key = machine.agent_key(), .state = std::move(state), .host_key = machine.host_key()};
}

Result<std::vector<std::string>> SimProvider::deliver_images(
    const NodeId& node, const std::vector<protocol::ImageArchive>& archives,
    const std::string& build) {
  if (!exists(node) || !datacenter_.machine(node).is_on())
    return Error{Code::Unavailable, "connection timed out"};
  Files& files = datacenter_.machine(node).host().files();
  const std::string directory = protocol::kImageArchiveDirectory;
  auto others = files.list(directory).value_or(std::vector<std::string>{});
  std::vector<std::string> copied;
  for (const protocol::ImageArchive& archive : archives) {
    if (std::erase(others, archive.file_name()) > 0) continue;
    const bool failed = fails();
    // Half of the failures go unnoticed and leave a corrupt archive.
    if (failed && env_.rng.percent(50)) return Error{Code::Unavailable, "connection reset"};
    files.write(archive.path(), failed ? "damaged" : fakes::archive_text(archive.image, build));
    copied.push_back(archive.image);
  }
  for (const std::string& name : others) files.remove(directory + "/" + name);
  return copied;
}

}  // namespace skep::sim
