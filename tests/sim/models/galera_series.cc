// The part of GaleraModel that decides who can donate to whom while the members run two release
// series of MariaDB (galera.md 11).

#include <algorithm>

#include "agent/clients/sst_guard.h"
#include "common/strings.h"
#include "tests/sim/models/galera_model.h"

namespace skep::sim {

const NodeId* GaleraModel::choose_donor(const NodeId& node) const {
  const Member& joiner = members_.at(node);
  const std::string donors = configured(node, "wsrep_sst_donor");
  const auto preferred = split(donors, ',');
  const NodeId* fallback = nullptr;
  for (const auto& [name, donor] : members_) {
    if (donor.phase != Phase::Synced || donor.component != joiner.component || donor.is_donor)
      continue;
    if (contains(preferred, name.value)) return &name;
    if (fallback == nullptr) fallback = &name;
  }
  // Only a trailing comma allows the members that are not listed.
  return donors.empty() || donors.ends_with(',') ? fallback : nullptr;
}

bool GaleraModel::supports_protocol(const NodeId& node, const Component& component) const {
  const auto is_old = [this](const NodeId& name) {
    return members_.at(name).host.series() == kOldSeries;
  };
  return !is_old(node) || component.view.size() == 1 ||
         std::ranges::count_if(component.view, is_old) > 1;
}

/// Runs the product's guard on the arguments that MariaDB gives to both SST scripts.
bool GaleraModel::passes_handshake(const NodeId& node, const NodeId& donor, bool needs_sst) const {
  // The scripts read the certificate files for each transfer.
  if (!trust_each_other(installed_certificates(node), installed_certificates(donor))) return false;
  const std::string to = members_.at(node).host.series();
  const std::string from = members_.at(donor).host.series();
  if (!needs_sst && from == kNewSeries && to == kOldSeries) return false;
  const auto joiner = agent::database::guard_sst({"--role", "joiner", "--address", node.value}, to,
                                                 data(node).contents().marked_inconsistent);
  std::vector<std::string> arguments{"--role", "donor", "--address", joiner->back() + "//1"};
  if (!needs_sst) arguments.emplace_back("--bypass");
  return agent::database::guard_sst(std::move(arguments), from).has_value();
}

}  // namespace skep::sim
