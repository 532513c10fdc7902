#include "agent/reconcilers/host/firewall/ruleset.h"

#include <algorithm>

#include "agent/effects/limits.h"
#include "agent/effects/results.h"
#include "common/strings.h"
#include "protocol/report/operating_system.h"

namespace skep::agent::firewall {
namespace {

/// nft prints a rule's conditions first, so a rule that starts with an action has none.
bool denies_everything(const ListedRule& rule) {
  const std::vector<std::string> tokens = split_fields(rule.statement);
  constexpr std::string_view kActions[]{"drop", "reject", "counter", "log"};
  return (contains(tokens, "drop") || contains(tokens, "reject")) &&
         std::ranges::count(kActions, tokens.front()) > 0;
}

void parse_chain_line(const std::string& line, Chain& chain) {
  if (line.starts_with("type ")) {
    chain.hook = text_between(line, "type filter hook ", " ");
    chain.policy_drop = contains(line, "policy drop");
  } else if (const std::size_t handle = line.rfind(" # handle "); handle != std::string::npos) {
    chain.rules.push_back({.statement = line.substr(0, std::min(handle, line.find(" comment \""))),
                           .comment = text_between(line, " comment \"", "\""),
                           .handle = line.substr(line.rfind(' ') + 1)});
  }
}

}  // namespace

bool Chain::denies_by_default() const {
  if (!table.starts_with("inet ") && !table.starts_with("ip ")) return false;
  return policy_drop || std::ranges::any_of(rules, denies_everything);
}

bool Chain::belongs_to_iptables() const {
  const bool built_in = table == "ip filter" || table == "ip mangle" || table == "ip security";
  return built_in && name == to_upper(hook);
}

bool Chain::needs_openings() const {
  return (hook == "input" || hook == "forward") && !contains(table, " firewalld") &&
         !belongs_to_iptables() && denies_by_default();
}

Effect probe_ruleset(const protocol::HostFacts& host) {
  RunTool tool{.argv = {"nft", "--handle", "list", "ruleset"}, .timeout = kQuickLaneTimeout};
  // Omits the elements of sets, of which a block list has many thousands. EL 7 lacks the option.
  if (protocol::system_name(host) != "el7") tool.argv.insert(tool.argv.begin() + 1, "--terse");
  return tool;
}

Result<std::vector<Chain>> read_ruleset(const EffectResult& result) {
  std::vector<Chain> chains;
  if (!result && result.error().code == Code::NotFound) return chains;
  auto listing = tool_output(result);
  if (!listing) return std::move(listing).error().within("nft list ruleset");
  std::string table;
  bool in_chain = false;
  for (const std::string& line : split_lines(*listing)) {
    if (line.starts_with("table ")) {
      table = text_between(line, "table ", " {");
    } else if (line.starts_with("\tchain ")) {
      chains.push_back({.table = table, .name = text_between(line, "chain ", " {")});
      in_chain = true;
    } else if (line == "\t}") {
      in_chain = false;
    } else if (in_chain) {
      parse_chain_line(trim(line), chains.back());
    }
  }
  return chains;
}

}  // namespace skep::agent::firewall
