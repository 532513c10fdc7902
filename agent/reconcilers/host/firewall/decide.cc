#include "agent/reconcilers/host/firewall/decide.h"

#include <fmt/format.h>

#include "agent/reconcilers/host/firewall/firewalld.h"
#include "agent/reconcilers/host/firewall/nftables.h"
#include "common/reasons/host.h"
#include "common/strings.h"

namespace skep::agent::firewall {
namespace {

using File = std::optional<std::string>;

constexpr const char* kFileHeader = "# Written by Skep. Manual changes will be overwritten.\n";

/// Docker does not require this unit, so that its failure cannot keep the database down.
constexpr const char* kBootUnitText = R"([Unit]
Description=Skep firewall rules
After=nftables.service
Before=docker.service

[Service]
Type=oneshot
ExecStart=/usr/sbin/nft -f /etc/skep/firewall/table.nft

[Install]
WantedBy=multi-user.target
)";

/// Most rulesets begin with `flush ruleset`.
constexpr const char* kReloadHookText = R"([Service]
ExecStartPost=-/usr/sbin/nft -f /etc/skep/firewall/table.nft
ExecStartPost=-/usr/sbin/nft -f /etc/skep/firewall/openings.nft
ExecReload=-/usr/sbin/nft -f /etc/skep/firewall/table.nft
ExecReload=-/usr/sbin/nft -f /etc/skep/firewall/openings.nft
)";

std::optional<Change> ensure_file(const std::string& path, const File& found, std::string text) {
  text.insert(0, kFileHeader);
  if (found == text) return std::nullopt;
  return Change{.description = "write " + path, .effect = ReplaceFile{path, std::move(text)}};
}

Change remove_file(const std::string& path) {
  return {.description = "remove " + path, .effect = RemoveFile{path}};
}

Error firewalld_error(const Facts& facts) {
  return {Code::Unavailable,
          "cannot read firewalld's rules: " + facts.firewalld.error().message,
          Reason::FirewallFailed,
          {.fix = {"Run `firewall-cmd --state` on the node. If it fails, restart firewalld."}}};
}

/// Restricts the ports before it opens them.
Result<Decision> set_up(const Facts& facts, const protocol::NodeSpec& spec) {
  const std::vector<Rule> allowed = allowed_traffic(spec);
  const NftPlan table = plan_table(facts.chains, spec, allowed);
  if (auto change = ensure_file(kTablePath, facts.table, table.script)) return *change;
  if (table.change) return *table.change;
  const NftPlan openings = plan_openings(facts.chains, allowed);
  if (openings.change) return *openings.change;
  if (auto change = ensure_file(kOpeningsPath, facts.openings, openings.script)) return *change;

  if (auto change = ensure_file(kReloadHookPath, facts.reload_hook, kReloadHookText))
    return *change;
  if (auto change = ensure_file(kBootUnitPath, facts.boot_unit, kBootUnitText)) return *change;
  // Enabling or disabling a unit also makes systemd read the reload hook again.
  if (!facts.boot_unit_enabled)
    return Change{"load the firewall rules at boot", ChangeUnit{UnitVerb::Enable, kBootUnit}};

  if (!facts.firewalld) return firewalld_error(facts);
  if (auto change = update_firewalld(*facts.firewalld, facts.firewalld_record, allowed))
    return *change;
  if (auto change = update_ufw(facts.ufw, allowed)) return *change;
  return Satisfied{};
}

/// Leaves the openings in the host's firewall, because the running cluster depends on them.
Decision lift_restrictions(const Facts& facts) {
  if (auto change = ensure_file(kTablePath, facts.table, "")) return *change;
  if (auto change = delete_table(facts.chains)) return *change;
  return Satisfied{};
}

Result<Decision> tear_down(const Facts& facts) {
  if (auto change = update_ufw(facts.ufw, {})) return *change;
  if (!facts.firewalld_record.empty()) {
    if (!facts.firewalld) return firewalld_error(facts);
    if (auto change = update_firewalld(*facts.firewalld, facts.firewalld_record, {}))
      return *change;
  }
  if (facts.reload_hook) return remove_file(kReloadHookPath);
  if (facts.boot_unit_enabled)
    return Change{"disable " + std::string(kBootUnit), ChangeUnit{UnitVerb::Disable, kBootUnit}};
  if (facts.boot_unit) return remove_file(kBootUnitPath);
  if (facts.openings) return remove_file(kOpeningsPath);
  if (auto change = plan_openings(facts.chains, {}).change) return *change;
  if (auto change = delete_table(facts.chains)) return *change;
  if (facts.table) return remove_file(kTablePath);
  return Satisfied{};
}

}  // namespace

Result<Decision> decide(const Facts& facts, const protocol::NodeSpec& spec) {
  if (spec.down) return tear_down(facts);
  return spec.firewall.enabled ? set_up(facts, spec) : lift_restrictions(facts);
}

Result<void> check_ssh_unaffected(const std::string& listeners, const protocol::NodeSpec& spec) {
  for (const std::string& line : split_lines(listeners)) {
    // With socket activation, systemd holds the port.
    const std::string program = text_between(line, "((\"", "\"");
    if (program != "sshd" && program != "dropbear" && program != "systemd") continue;
    const auto fields = split_fields(line);
    const std::string local = fields.size() > 3 ? fields[3] : "";
    const auto port = parse_integer<std::uint16_t>(local.substr(local.rfind(':') + 1));
    if (!port || local.starts_with("127.") || local.starts_with("[::1]")) continue;
    for (const Rule& rule : restricted_traffic(spec)) {
      if (rule.protocol != IpProtocol::Tcp || !rule.ports.contains(*port)) continue;
      return Error{Code::Unavailable,
                   fmt::format("port {} is in use by {}; Skep needs it", *port, program),
                   Reason::PortInUse,
                   {.cause = "Restricting this port could lock SSH out, so no rule was changed.",
                    .evidence = {join(fields, " ")},
                    .fix = {"Move that service to another port, and run `skep up`."}}};
    }
  }
  return {};
}

}  // namespace skep::agent::firewall
