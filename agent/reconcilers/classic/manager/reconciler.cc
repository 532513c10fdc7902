#include "agent/reconcilers/classic/manager/reconciler.h"

#include <utility>

#include "agent/clients/tls_files.h"
#include "common/reasons/docker.h"
#include "common/reasons/health.h"
#include "protocol/spec/manager.h"

namespace skep::agent::manager {
namespace {

using protocol::kManagerContainer;
using protocol::NodeSpec;

constexpr auto kDomain = protocol::TrustDomain::Engine;

/// `revision` is that of the certificate, which the manager reads only when it starts.
docker::ContainerSpec container_spec(const NodeSpec& spec, const std::string& revision) {
  const std::string address =
      spec.self().private_address + ":" + std::to_string(protocol::kManagerPort);
  const std::string certificates = tls::directory(kDomain);
  docker::ContainerSpec container{
      .image = spec.manager.image,
      .entrypoint = {kLauncher, "--env", "CONSUL_HTTP_TOKEN", "/.swarm/token",
                     std::to_string(kManagerUser), "/swarm"},
      .command = {"manage", "--host=tcp://" + address, "--replication", "--advertise=" + address,
                  "--tlsverify", "--tlscacert=" + tls::ca_path(kDomain),
                  "--tlscert=" + tls::certificate_path(kDomain),
                  "--tlskey=" + tls::key_path(kDomain),
                  // With the defaults, it takes minutes to notice that Consul or an engine is back.
                  "--heartbeat=2s", "--engine-refresh-min-interval=5s",
                  "--engine-refresh-max-interval=10s", "--discovery-opt=kv.path=docker/nodes",
                  protocol::kStoreUrl},
      // The image declares /.swarm as a volume, which every container would otherwise leave behind.
      .mounts = {{.source = kDirectory, .target = "/.swarm", .read_only = true},
                 {.source = certificates, .target = certificates, .read_only = true},
                 {.source = kLauncher, .target = kLauncher, .read_only = true}},
      .network = "host",
      .restart_always = true,
      .user = kManagerUser};
  container.labels = {{std::string(docker::kConfigLabel),
                       docker::fingerprint(docker::create_body(container) + revision)}};
  return container;
}

/// The manager has no state, and does not give up its lock on SIGTERM either.
Change remove_manager() {
  return {.description = "remove the swarm manager",
          .effect = docker::remove_container(kManagerContainer)};
}

Error manager_down(std::string message, std::vector<std::string> evidence, std::string fix) {
  return {Code::Unavailable,
          std::move(message),
          Reason::SwarmManagerDown,
          {.cause = "Docker clients cannot use this node's manager. MariaDB does not need it.",
           .evidence = std::move(evidence),
           .fix = {std::move(fix)}}};
}

Result<Decision> keep_running(const docker::Container& container, const Facts& facts) {
  if (container.status == "running") return Satisfied{};
  if (container.status == "restarting") {
    return manager_down("the swarm manager exited with code " + std::to_string(container.exit_code),
                        facts.log,
                        "If its port is in use, stop the program that has it. Otherwise correct "
                        "classic.manager_image, and run `skep up`.");
  }
  if (container.status == "paused" || container.is_partly_removed()) return remove_manager();
  return Change{.description = "start the swarm manager",
                .effect = docker::start_container(kManagerContainer),
                .failure_reason = Reason::SwarmManagerDown};
}

Result<Decision> converge(const Facts& facts, const NodeSpec& spec) {
  const docker::ContainerSpec wanted = container_spec(spec, facts.identity.revision);
  const std::string& token = spec.consul.store.token.reveal();
  if (facts.container) {
    // No label may depend on the token, so its file changes only while there is no container.
    const bool current =
        facts.token == token &&
        facts.container->config() == wanted.labels.at(std::string(docker::kConfigLabel));
    return current ? keep_running(*facts.container, facts) : remove_manager();
  }
  if (facts.token != token) {
    return Change{.description = "write the swarm manager's token",
                  .effect = MakeDirectory{.path = kDirectory},
                  .followed_by = {ReplaceFile{kTokenPath, token, 0640, kManagerUser}}};
  }
  return Change{.description = "create the swarm manager",
                .effect = docker::create_container(kManagerContainer, wanted),
                .failure_reason = Reason::SwarmManagerDown};
}

}  // namespace

Result<Decision> decide(const Facts& facts, const NodeSpec& spec) {
  if (!is_wanted(spec)) {
    if (facts.container) return remove_manager();
    if (!facts.token) return Satisfied{};
    return Change{.description = "remove the swarm manager's token",
                  .effect = RemoveFile{kTokenPath}};
  }
  if (spec.manager.image.empty()) {
    return Error{Code::Unavailable,
                 "the coordinator has no archive of the swarm manager",
                 Reason::ImageArchiveMissing,
                 {.cause = "`skep up` has not read the file in classic.manager_image.",
                  .fix = {"skep check  # shows any problem with that file; then run `skep up`"}}};
  }
  if (const auto& defect = facts.identity.defect) {
    return manager_down(
        "the swarm manager needs a new certificate",
        {identity_file(tls::directory(kDomain), defect->part) + " " + defect->predicate},
        "skep up  # issues one, and restarts Docker on this node");
  }
  if (facts.has_image) return converge(facts, spec);
  // The image has its own reconciler. The old container stays until that has succeeded.
  return facts.container ? keep_running(*facts.container, facts) : Satisfied{};
}

}  // namespace skep::agent::manager
