// Declares the section `auto_replace`.

#include "common/strings.h"
#include "coordinator/config/limits.h"
#include "coordinator/config/period.h"
#include "coordinator/config/settings/tables.h"

namespace skep::coordinator::config {
namespace {

std::string spares_text(const std::vector<SpareHost>& spares) {
  std::vector<std::string> addresses;
  for (const SpareHost& spare : spares) addresses.push_back(spare.address);
  return join(addresses, ", ");
}

}  // namespace

Settings auto_replace_settings(Config& config) {
  AutoReplaceConfig& replace = config.auto_replace;
  const Settings table{
      {.key = "auto_replace",
       .type = Type::Section,
       .description =
           "Lets the service replace a lost machine without a command, while the other nodes are "
           "Primary and agree that it is gone. A paused node is never replaced. The old machine "
           "is blocked by the firewall, powered off unless it is an existing host, and kept "
           "until `skep machine discard`. It needs `network.firewall`. Default: off.",
       .starter = "The service can replace a machine that stays lost. By default, it only alerts."},
      {.key = "auto_replace.after",
       .type = Type::Text,
       .shown = format_period(replace.after),
       .description =
           "How long the machine must have been gone: from `1m` to `30d`, or `off`. Required.",
       .examples = {"off", "30m"},
       .schema = R"({"pattern": "^(off|[0-9]+[mhd])$"})",
       .starter = "or a time such as 30m; see skep.yaml(5)"},
      {.key = "auto_replace.per_day",
       .type = Type::Number,
       .range = {1, kMaxNodes},
       .member = &replace.per_day,
       .description = "The most replacements in any 24 hours."},
      {.key = "auto_replace.max_price",
       .type = Type::Text,
       .shown = replace.max_price.text,
       .description =
           "The most that a new guest may cost, in the account's currency, such as `0.25/hour` "
           "or `180/month`. Required for a provider that bills.",
       .schema = R"({"pattern": "^[0-9.]+/(hour|month)$"})"},
      {.key = "auto_replace.spares",
       .type = Type::List,
       .shown = spares_text(replace.spares),
       .description =
           "A list of unused hosts, which are taken in order. Each is an address, or a map with "
           "`address`, `private_address` and `zone`. A spare gets the SSH settings and the "
           "`disk` of the node that it replaces, which must be in its zone. Required for the "
           "`hosts` provider, unless it has `hosts_from`.",
       .schema = R"({"items": {"type": ["string", "object"]}})"},
  };
  return shown_if(replace.enabled(), table);
}

}  // namespace skep::coordinator::config
