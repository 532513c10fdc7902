#include "agent/reconcilers/host/firewall/facts.h"

#include "agent/effects/results.h"
#include "agent/reconcilers/host/firewall/firewalld.h"
#include "common/strings.h"

namespace skep::agent::firewall {

std::vector<Effect> probes(const protocol::NodeSpec& spec, const protocol::HostFacts& host,
                           std::set<std::string> zones) {
  return {probe_ruleset(host),
          InspectFirewalld{spec.self().private_address, std::move(zones)},
          InspectUnit{kBootUnit},
          ReadFile{kTablePath},
          ReadFile{kOpeningsPath},
          ReadFile{kBootUnitPath},
          ReadFile{kReloadHookPath},
          ReadFile{kFirewalldRecordPath},
          ReadFile{"/usr/sbin/ufw"},
          ReadFile{"/etc/ufw/ufw.conf"},
          ReadFile{"/etc/ufw/user.rules", mib(4)}};
}

Result<Facts> read(std::span<const EffectResult> results) {
  ASSIGN_OR_RETURN(auto chains, read_ruleset(results[0]));
  ASSIGN_OR_RETURN(const auto unit, as<UnitStatus>(results[2]));
  Facts facts{.chains = std::move(chains),
              .firewalld = as<FirewalldStatus>(results[1]),
              .boot_unit_enabled = unit.enabled};

  std::optional<std::string> record;
  std::optional<std::string> ufw_program;
  std::optional<std::string> ufw_config;
  std::optional<std::string> ufw_rules;
  std::size_t next = 3;
  for (auto* file : {&facts.table, &facts.openings, &facts.boot_unit, &facts.reload_hook, &record,
                     &ufw_program, &ufw_config, &ufw_rules}) {
    ASSIGN_OR_RETURN(auto text, file_text(results[next++]));
    *file = std::move(text);
  }
  facts.firewalld_record = parse_firewalld_record(record.value_or(""));
  facts.ufw = {.installed = ufw_program && ufw_rules,
               .enabled = contains(split_lines(ufw_config.value_or("")), "ENABLED=yes"),
               .user_rules = ufw_rules.value_or("")};
  return facts;
}

}  // namespace skep::agent::firewall
