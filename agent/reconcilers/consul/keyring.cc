#include "agent/reconcilers/consul/keyring.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <span>

#include "agent/clients/service_users.h"
#include "common/reasons/docker.h"
#include "common/sha256.h"
#include "common/strings.h"

namespace skep::agent::consul {
namespace {

/// Consul waits about 10 s for a node that has just failed.
constexpr Duration kKeyringTimeout{20'000};

Keyring desired_keys(const Desired& desired) {
  Keyring keys{desired.consul.gossip_key.reveal()};
  if (const Secret& other = desired.consul.other_gossip_key; !other.empty())
    keys.push_back(other.reveal());
  return keys;
}

ReplaceFile applied_keys_file(const Desired& desired) {
  return {.path = kAppliedKeysPath, .text = sha256(join(desired_keys(desired), " ")), .mode = 0600};
}

/// Returns the first keyring that differs from the spec, or null. Only servers use the second.
const Keyring* differing_keyring(const Facts& facts, const Desired& desired) {
  for (const Keyring& keyring : std::span(facts.keyrings).first(desired.server ? 2 : 1)) {
    if (keyring != desired_keys(desired)) return &keyring;
  }
  return nullptr;
}

Change keyring_request(const Desired& desired, const char* description, const char* method,
                       const std::string& key) {
  return {.description = description,
          .effect = CallConsul{.method = method,
                               .path = "/v1/operator/keyring",
                               .body = nlohmann::json{{"Key", key}}.dump(),
                               .timeout = kKeyringTimeout,
                               .token = desired.consul.acl.management_token},
          .reprobe_on_failure = true,  // It also fails if only another node did not respond.
          .retry_key = description,
          .failure_reason = Reason::ConsulCredentialsNotApplied};
}

}  // namespace

bool is_cut_off(const Facts& facts, const Desired& desired) {
  const bool only_server = desired.server && facts.raft_peers.size() == 1;
  return facts.leader.empty() || (facts.nodes_alive.size() == 1 && !only_server);
}

bool has_outdated_keyring(const Facts& facts, const Desired& desired) {
  const Keyring* keyring = differing_keyring(facts, desired);
  if (keyring == nullptr) return false;
  return keyring->empty() || facts.applied_keys != applied_keys_file(desired).text ||
         (desired.assigned && is_cut_off(facts, desired));
}

Change write_keyrings(const Desired& desired) {
  const std::string data(kDataDirectory);
  Change change{
      .description = "write Consul's gossip keys",
      .effect = MakeDirectory{.path = data, .mode = 0700, .owner = kConsulUser},
      .followed_by = {MakeDirectory{.path = data + "/serf", .mode = 0700, .owner = kConsulUser}}};
  const std::string text = nlohmann::json(desired_keys(desired)).dump();
  const auto write = [&](const char* path) -> Effect {
    return ReplaceFile{.path = path, .text = text, .mode = 0660, .group = kConsulUser};
  };
  const auto [lan, wan] = kKeyringPaths;
  change.followed_by.push_back(write(lan));
  change.followed_by.push_back(desired.server ? write(wan) : RemoveFile{.path = wan});
  change.followed_by.emplace_back(applied_keys_file(desired));
  return change;
}

std::optional<Change> update_keyrings(const Facts& facts, const Desired& desired) {
  if (!has_outdated_keyring(facts, desired)) {
    const ReplaceFile file = applied_keys_file(desired);
    if (facts.applied_keys == file.text) return std::nullopt;
    return Change{.description = "record that Consul has its gossip keys", .effect = file};
  }
  const Keyring& actual = *differing_keyring(facts, desired);
  const Keyring keys = desired_keys(desired);
  for (const std::string& key : keys) {
    if (!contains(actual, key)) return keyring_request(desired, "add a gossip key", "POST", key);
  }
  const auto old = std::ranges::find_if(actual, [&](auto& key) { return !contains(keys, key); });
  if (actual.front() != keys.front() || old == actual.end())
    return keyring_request(desired, "switch to the new gossip key", "PUT", keys.front());
  return keyring_request(desired, "remove an old gossip key", "DELETE", *old);
}

}  // namespace skep::agent::consul
