#include "agent/reconcilers/shared/local_addresses.h"

#include "agent/effects/results.h"
#include "common/reasons/commands.h"
#include "common/strings.h"

namespace skep::agent {

ReadFile probe_local_addresses() {
  return {.path = "/proc/net/fib_trie"};
}

std::vector<std::string> read_local_addresses(const EffectResult& result) {
  std::vector<std::string> addresses;
  std::string leaf;
  // A line "|-- 10.0.8.11" is followed by the routes to that address, such as "/32 host LOCAL".
  for (const auto& line : split_lines(file_text(result).value_or(std::nullopt).value_or(""))) {
    const std::vector<std::string> fields = split_fields(line);
    if (fields.size() == 2 && fields[0] == "|--") leaf = fields[1];
    if (contains(line, "/32 host LOCAL") && !contains(addresses, leaf)) addresses.push_back(leaf);
  }
  return addresses;
}

Result<void> check_own_address(const std::string& node, const std::string& address,
                               const std::vector<std::string>& local) {
  if (local.empty() || contains(local, address)) return {};
  std::vector<std::string> others = local;
  std::erase_if(others, [](const std::string& other) { return other.starts_with("127."); });
  return Error{
      Code::Unavailable,
      "the host no longer has its address " + address,
      Reason::PrivateAddressMissing,
      {.cause = "Its address has changed, perhaps with a new DHCP lease. The other nodes know it "
                "only by the old one.",
       .evidence = {"its addresses are now: " + (others.empty() ? "none" : join(others, ", "))},
       .fix = {"Give the host " + address + " again, permanently. It then continues by itself.",
               "Or set the new address of " + node + " in skep.yaml, and run `skep up`."}}};
}

}  // namespace skep::agent
