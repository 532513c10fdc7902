#include "coordinator/providers/softlayer/catalog.h"

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <tuple>

#include "common/json.h"
#include "coordinator/config/spelling.h"
#include "coordinator/providers/softlayer/operating_system.h"

namespace skep::coordinator::softlayer {
namespace {

/// SoftLayer sends numbers either as JSON numbers or as strings.
std::string scalar_text(const Json& value) {
  if (!json_string(value).empty()) return json_string(value);
  return value.is_number_integer() ? std::to_string(json_int(value)) : "";
}

std::vector<std::string> to_vector(const std::set<std::string>& all) {
  return {all.begin(), all.end()};
}

bool is_number(const std::string& text) {
  return text.find_first_not_of("0123456789") == std::string::npos;
}

std::string format_choices(const std::set<std::string>& all) {
  constexpr std::size_t kMaxListed = 12;
  std::vector<std::string> sorted = to_vector(all);
  // Sort sizes numerically and names alphabetically.
  std::ranges::sort(sorted, [](const std::string& item, const std::string& other) {
    const auto key = [](const std::string& text) {
      return std::pair(is_number(text) ? text.size() : 0, text);
    };
    return key(item) < key(other);
  });
  std::string text;
  for (std::size_t i = 0; i < std::min(sorted.size(), kMaxListed); ++i) {
    text += (i == 0 ? "" : ", ") + sorted[i];
  }
  return sorted.size() > kMaxListed ? text + ", ..." : text;
}

/// Returns the distinct values that `pick` extracts from one list of options.
template <typename Pick>
std::set<std::string> offers(const Json& list, const Pick& pick) {
  std::set<std::string> all;
  for (const Json& item : json_array(list)) {
    if (std::string value = scalar_text(pick(item)); !value.empty()) all.insert(std::move(value));
  }
  return all;
}

auto value_at(std::string_view path) {
  return [path](const Json& option) { return json_at(option, path); };
}

std::set<std::string> offered_systems(const Json& options) {
  return offers(json_at(options, "operatingSystems"),
                value_at("template.operatingSystemReferenceCode"));
}

class CatalogChecker {
 public:
  CatalogChecker(const Json& options, const Json& vlans) : options_(options), vlans_(vlans) {}

  void check_node(const NodeConfig& node) {
    node_ = &node;
    const GuestShape& desired = guest_shape(node);
    check_offered("datacenter", desired.datacenter,
                  offers(json_at(options_, "datacenters"), value_at("template.datacenter.name")));
    if (desired.image.empty()) check_os(desired.os);
    check_size(desired);
    check_disks(desired);
    check_offered("nic_mbps", std::to_string(desired.nic_mbps),
                  offers(json_at(options_, "networkComponents"), [](const Json& item) {
                    return json_at(first(json_at(item, "template.networkComponents")), "maxSpeed");
                  }));
    check_vlan("public_vlan", desired.public_vlan, "fcr");
    check_vlan("private_vlan", desired.private_vlan, "bcr");
  }

  /// SoftLayer mirrors the distributions on its private network, but not Docker's repository.
  void check_docker_is_reachable(const Config& config) {
    if (!config.packages.engine_repository.empty() || !config.http_proxy.url.empty()) return;
    for (const NodeConfig& node : config.nodes) {
      node_ = &node;
      if (!guest_shape(node).private_only || !is_enterprise_linux(guest_shape(node))) continue;
      add_error("private_only",
                "such guests cannot download Docker; set http_proxy.url, or set engine.repository "
                "to a mirror (or to https://download.docker.com if the VLAN has a NAT gateway)");
    }
  }

  /// The agent would detect this too, but only after the guests were paid for.
  void check_classic_engine(const Config& config) {
    if (config.swarm != protocol::SwarmKind::Classic) return;
    for (const NodeConfig& node : config.nodes) {
      node_ = &node;
      const GuestShape& shape = guest_shape(node);
      const auto os = shape.needs_default_os() ? choose_os(offered_systems(options_)) : shape.os;
      if (os.empty() || has_classic_engine(os, !config.packages.engine_repository.empty()))
        continue;
      add_error("os", os + " has no Docker for `swarm: classic`; use Enterprise Linux 7 to 9, "
                           "Debian 11, or Ubuntu 22.04 with engine.repository");
    }
  }

  /// Extra properties are applied last, so they must not override those that identify a guest or
  /// give us access to it.
  void check_extra(const SoftLayerConfig& config) {
    const std::map<std::string, std::string> reserved{{"hostname", "the node's name"},
                                                      {"domain", "softlayer.domain"},
                                                      {"userData", "softlayer.user_data"},
                                                      {"sshKeys", "softlayer.ssh_key"}};
    for (const auto& [path, value] : config.extra) {
      const auto found = reserved.find(path.substr(0, path.find('.')));
      if (found == reserved.end()) continue;
      const auto line = config.lines.find("extra." + path);
      errors_.insert({line == config.lines.end() ? 1 : line->second, "softlayer.extra." + path,
                      "Skep manages this property; set " + found->second + " instead"});
    }
  }

  std::vector<Diagnostic> errors() const {
    std::vector<Diagnostic> all;
    for (const auto& [line, key, message] : errors_) {
      all.push_back({.line = line, .column = 1, .key = key, .message = message});
    }
    return all;
  }

 private:
  static const Json& first(const Json& list) {
    static const Json none;
    return json_array(list).empty() ? none : json_array(list).front();
  }

  void add_error(const std::string& key, std::string message) {
    const auto line = guest_shape(*node_).lines.find(key);
    // A default has no line of its own, so point to the node.
    errors_.insert({line == guest_shape(*node_).lines.end() ? node_->line : line->second,
                    "softlayer." + key, std::move(message)});
  }

  void check_offered(const std::string& key, const std::string& desired,
                     const std::set<std::string>& offered) {
    if (offered.empty() || offered.contains(desired)) return;
    // Spelling suggestions make no sense for numbers.
    const auto suggestion =
        is_number(desired) ? std::nullopt : config::closest_match(desired, to_vector(offered));
    add_error(key, desired + (key == "memory" ? " MiB" : "") + " is not available; " +
                       (suggestion ? "did you mean " + *suggestion + "?"
                                   : "SoftLayer offers " + format_choices(offered)));
  }

  void check_os(const std::string& os) {
    std::set<std::string> offered = offered_systems(options_);
    const bool on_sale = offered.contains(os);
    std::erase_if(offered, [](const std::string& code) { return !is_supported_os(code); });
    const std::string choices =
        offered.empty() ? "" : "; SoftLayer offers " + format_choices(offered);
    if (os.empty()) {
      if (choose_os(offered).empty())
        add_error("os", "must be set, because none of Skep's defaults is on sale" + choices);
    } else if (on_sale && !is_supported_os(os)) {
      add_error("os", "Skep does not run on " + os + choices);
    } else {
      check_offered("os", os, offered);
    }
  }

  void check_size(const GuestShape& desired) {
    if (!desired.flavor.empty()) {
      check_offered(
          "flavor", desired.flavor, offers(json_at(options_, "flavors"), [](const Json& item) {
            const Json& own = json_at(item, "flavor.keyName");
            return own.is_null()
                       ? json_at(item, "template.supplementalCreateObjectOptions.flavorKeyName")
                       : own;
          }));
      return;
    }
    check_offered("cores", std::to_string(desired.cores),
                  offers(json_at(options_, "processors"), value_at("template.startCpus")));
    check_offered("memory", std::to_string(desired.memory.count / mib(1).count),
                  offers(json_at(options_, "memory"), value_at("template.maxMemory")));
  }

  std::set<std::string> capacities(const std::string& device, bool local) const {
    std::set<std::string> all;
    for (const Json& item : json_array(options_, "blockDevices")) {
      const Json& shape = json_at(item, "template");
      if (json_bool(shape, "localDiskFlag") != local) continue;
      for (const Json& disk : json_array(shape, "blockDevices")) {
        if (scalar_text(json_at(disk, "device")) == device)
          all.insert(scalar_text(json_at(disk, "diskImage.capacity")));
      }
    }
    return all;
  }

  void check_disks(const GuestShape& desired) {
    if (desired.flavor.empty()) {
      check_offered("boot_disk", std::to_string(desired.boot_disk_gb),
                    capacities("0", desired.local_disks));
    }
    for (std::size_t i = 0; i < desired.disks_gb.size(); ++i) {
      check_offered("disks", std::to_string(desired.disks_gb[i]),
                    capacities(std::to_string(i + 2), desired.local_disks));
    }
  }

  void check_vlan(const std::string& key, std::uint64_t id, std::string_view router) {
    if (id == 0) return;
    for (const Json& item : json_array(vlans_)) {
      if (json_int(item, "id") != static_cast<std::int64_t>(id)) continue;
      const std::string router_name = json_string(item, "primaryRouter.hostname");
      const std::string datacenter = json_string(item, "primaryRouter.datacenter.name");
      if (!router_name.empty() && !router_name.starts_with(router)) {
        add_error(key, std::to_string(id) + " is a " + (router == "fcr" ? "private" : "public") +
                           " VLAN (router " + router_name + ")");
      } else if (!datacenter.empty() && datacenter != guest_shape(*node_).datacenter) {
        add_error(key, std::to_string(id) + " is in " + datacenter + ", not in " +
                           guest_shape(*node_).datacenter);
      }
      return;
    }
    add_error(key, std::to_string(id) +
                       " is not a VLAN of this account; use the VLAN's ID, not its number");
  }

  const Json& options_;
  const Json& vlans_;
  const NodeConfig* node_ = nullptr;
  // Sorted by line, without duplicates.
  std::set<std::tuple<int, std::string, std::string>> errors_;
};

}  // namespace

std::vector<Diagnostic> check_catalog(const Config& config, const Json& options,
                                      const Json& vlans) {
  CatalogChecker check(options, vlans);
  check.check_extra(softlayer_config(config));
  for (const NodeConfig& node : config.nodes) check.check_node(node);
  check.check_docker_is_reachable(config);
  check.check_classic_engine(config);
  return check.errors();
}

std::vector<NodeConfig> with_default_os(std::span<const NodeConfig> nodes, const Json& options) {
  const std::string os = choose_os(offered_systems(options));
  std::vector<NodeConfig> completed(nodes.begin(), nodes.end());
  for (NodeConfig& node : completed) {
    if (guest_shape(node).needs_default_os()) guest_shape(node).os = os;
  }
  return completed;
}

std::vector<std::uint64_t> configured_vlans(const Config& config) {
  std::set<std::uint64_t> ids;
  for (const NodeConfig& node : config.nodes) {
    ids.insert(guest_shape(node).public_vlan);
    ids.insert(guest_shape(node).private_vlan);
  }
  ids.erase(0);
  return {ids.begin(), ids.end()};
}

}  // namespace skep::coordinator::softlayer
