#include "coordinator/policy/explain/setting_changes.h"

#include <algorithm>

#include "common/strings.h"
#include "coordinator/config/settings/tables.h"
#include "coordinator/model/nodes/servers.h"
#include "coordinator/policy/spec/server_settings.h"
#include "protocol/options/member_options.h"
#include "protocol/options/rules.h"

namespace skep::coordinator {
namespace {

using config::ApplyBy;
using config::PlanValue;
using config::PlanValues;

/// Returns the values of `compared`, with the version and image that `server` has resolved.
PlanValues list_settings(Config compared, const Config& other,
                         const protocol::ServerSettings& server, ProviderSettings provider) {
  compared.galera.series = server.series;
  compared.galera.image = server.image;
  // A node that is added or removed has a line of its own in the plan.
  std::erase_if(compared.nodes, [&](const NodeConfig& node) {
    return std::ranges::count(other.nodes, node.name, &NodeConfig::name) == 0;
  });
  config::Settings settings = config::all_settings(compared);
  if (provider != nullptr) config::append(settings, provider(compared));
  return config::plan_values(settings);
}

std::string describe_restart(const std::string& service, const std::vector<std::string>& serving) {
  if (serving.empty()) return "applied as the nodes come up";
  const char* kind = serving.size() == 1 ? "restart of " : "rolling restart of ";
  return kind + service + ": " + join(serving, ", ");
}

/// Completes `line` with the effect that applying it has on the `serving` nodes.
PlanLine with_consequence(PlanLine line, ApplyBy apply, const std::vector<std::string>& serving) {
  const auto note = [&](const char* consequence) {
    line.consequence = consequence;
    return line;
  };
  const auto restart = [&](const std::string& service) {
    line.disruptive = !serving.empty();
    line.consequence = describe_restart(service, serving);
    return line;
  };
  switch (apply) {
    case ApplyBy::Online:
      return note("applied online");
    case ApplyBy::RestartMariaDb:
      return restart("MariaDB");
    case ApplyBy::RestartConsul:
      return restart("Consul");
    case ApplyBy::RestartDocker:
      return restart("Docker and MariaDB");
    case ApplyBy::RestartProbe:
      return restart("the network probe");
    case ApplyBy::RestartProxy:
      return restart("the proxy");
    case ApplyBy::ChangeRoles:
      line.disruptive = !serving.empty();
      return note("Consul restarts where the role changes, and with classic managers also Docker");
    case ApplyBy::NextMount:
      return note("applies from the next reboot; see `skep restart --reboot`");
    case ApplyBy::ClosePorts:
      restart("MariaDB");
      if (line.disruptive) line.consequence.insert(0, "disconnects clients outside the overlay; ");
      break;
    case ApplyBy::NewDisk:
      return note("applies only to new disks");
    case ApplyBy::EncryptDisk:
      return note("unencrypted disks need `skep disk encrypt`; none is ever decrypted");
    case ApplyBy::EmptyDocker:
      return note("existing nodes keep theirs until `skep replace` or `skep rebuild`");
    case ApplyBy::NewSpace:
      return note("applies only to new or enlarged disks");
    case ApplyBy::NewHost:
      return note("applies only to new hosts; see `skep restart --update-packages`");
    case ApplyBy::NewMachine:
      return note("applies only to new machines");
    case ApplyBy::MovedHost:
      return note("the node must leave the swarm first; see SwarmAddressMismatch in the runbook");
    case ApplyBy::ReplaceDocker:
      restart("Docker and MariaDB where the version differs");
      if (line.action != PlanAction::RemoveSetting) break;
      line.disruptive = false;
      return note("the nodes keep their version");
    case ApplyBy::StoppedCluster:
      line.refused = !serving.empty();
      return note("refused unless stopped with `skep down`");
    case ApplyBy::Rebuild:
      line.refused = true;
      return note("refused: needs `skep rebuild`, which stops the database");
    case ApplyBy::Upgrade:
      restart("MariaDB");
      line.consequence = "major upgrade, after a backup; " + line.consequence;
      break;
    case ApplyBy::Downgrade:
      line.refused = true;
      return note("refused: MariaDB cannot be downgraded");
    case ApplyBy::Never:
      line.refused = true;
      return note("refused: cannot be changed");
  }
  return line;
}

PlanLine describe_setting_change(const std::string& key, const PlanValue& before,
                                 const PlanValue& after) {
  const auto show = [&](const PlanValue& setting) -> std::string {
    if (before.secret || after.secret) return "(hidden)";
    return setting.text->empty() ? "\"\"" : *setting.text;
  };
  if (!before.text) return {PlanAction::AddSetting, key, show(after)};
  if (!after.text) return {PlanAction::RemoveSetting, key, show(before)};
  return {PlanAction::ChangeSetting, key, show(before) + " -> " + show(after)};
}

/// Only a node with a manager has a client certificate, and a new certificate restarts Docker.
void adjust_manager_image(const Config& applied, const Config& desired, PlanValues& after) {
  if (desired.swarm != protocol::SwarmKind::Classic) return;
  if (applied.classic.has_managers() != desired.classic.has_managers())
    after["classic.manager_image"].apply = ApplyBy::RestartDocker;
}

void refuse_fixed_options(const protocol::ServerSettings& from, const protocol::ServerSettings& to,
                          std::vector<PlanLine>& changes) {
  for (const options::FixedChange& fixed : options::fixed_changes(from.settings, to.settings)) {
    for (PlanLine& line : changes) {
      if (!line.target.ends_with(fixed.name)) continue;
      line.consequence = "refused once data exists: " + std::string(fixed.reason);
      line.disruptive = false;
      line.refused = true;
    }
  }
}

}  // namespace

void add_setting_changes(const Config& applied, const Config& desired, std::vector<PlanLine>& lines,
                         const NodeId& writer, bool has_data, ProviderSettings provider) {
  const auto is_keep = [](const PlanLine& line) { return line.action == PlanAction::Keep; };
  const auto keep = std::ranges::find_if(lines, is_keep);
  auto serving = split_fields(keep == lines.end() ? "" : keep->target);
  if (serving.size() > 1 && std::erase(serving, writer.value) > 0)
    serving.push_back("then " + writer.value + " (writer)");

  const protocol::ServerSettings from = configured_settings(applied, "");
  const protocol::ServerSettings to = configured_settings(desired, from.series);
  PlanValues before = list_settings(applied, desired, from, provider);
  PlanValues after = list_settings(desired, applied, to, provider);
  for (const auto& [key, setting] : before) after.try_emplace(key, PlanValue{setting.apply});

  // A declaration sees one configuration. These consequences depend on both.
  adjust_manager_image(applied, desired, after);
  if (protocol::is_older_series(to.series, from.series))
    after["galera.version"].apply = has_data ? ApplyBy::Downgrade : ApplyBy::RestartMariaDb;
  if (server_count(desired.nodes.size(), applied.max_servers) ==
      server_count(desired.nodes.size(), desired.max_servers))
    after["consul.servers"].apply = ApplyBy::Online;
  // The default image follows from the version.
  if (from.series != to.series && desired.galera.image.empty()) after.erase("galera.image");
  // Options are rolled out together, so one that needs a restart takes the others with it.
  const bool online = !serving.empty() && !protocol::needs_restart(from, before_upgrade(from, to));
  const ApplyBy options = online ? ApplyBy::Online : ApplyBy::RestartMariaDb;
  for (auto& [key, setting] : after) {
    if (key.starts_with("galera.settings.")) setting.apply = options;
    if (key == "backup.binlog.enabled")
      setting.apply = from.settings == to.settings ? ApplyBy::Online : options;
  }

  std::vector<PlanLine> changes;
  for (const auto& [key, setting] : after) {
    if (before[key].text == setting.text) continue;
    changes.push_back(with_consequence(describe_setting_change(key, before[key], setting),
                                       setting.apply, serving));
  }
  // Reordering the options changes MariaDB's configuration file too.
  if (applied.galera.settings != desired.galera.settings &&
      std::ranges::is_permutation(applied.galera.settings, desired.galera.settings)) {
    changes.push_back(with_consequence({PlanAction::ChangeSetting, "galera.settings", "reordered"},
                                       options, serving));
  }
  if (has_data) refuse_fixed_options(from, to, changes);
  std::ranges::sort(changes, {}, &PlanLine::target);
  if (std::ranges::any_of(changes, &PlanLine::disruptive)) std::erase_if(lines, is_keep);
  lines.insert(lines.end(), changes.begin(), changes.end());
}

std::map<std::string, std::string> list_backup_settings(const BackupConfig& backup) {
  Config whole;
  whole.backup = backup;
  std::map<std::string, std::string> texts;
  for (const auto& [key, value] : config::plan_values(config::backup_settings(whole)))
    texts[key] = *value.text;
  return texts;
}

}  // namespace skep::coordinator
