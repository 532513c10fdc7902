#include "agent/reconcilers/host/identity/reconciler.h"

#include "agent/effects/results.h"
#include "common/strings.h"

namespace skep::agent::identity {

IdentityReconciler::IdentityReconciler(const Context& context)
    : desired_{.name = context.spec.node.value,
               .peers = context.spec.peers,
               .motd = context.spec.motd},
      address_(context.spec.self().private_address) {}

Result<Decision> IdentityReconciler::decide(std::span<const EffectResult> results) const {
  ASSIGN_OR_RETURN(auto facts, read(results));
  return identity::decide(facts, desired_);
}

std::vector<Effect> IdentityReconciler::verification_probes() const {
  return {RunTool{.argv = {"uname", "-n"}}, RunTool{.argv = {"getent", "ahostsv4", desired_.name}}};
}

Result<void> IdentityReconciler::verify(std::span<const EffectResult> results) const {
  const auto name = tool_output(results[0]);
  if (!name) return Error(name.error()).within("uname");
  if (*name != desired_.name + "\n") {
    return Error{Code::Corrupt, "the kernel reports the wrong host name: " + *name};
  }
  const auto found = tool_output(results[1]);
  if (!found) return Error(found.error()).within("getent " + desired_.name);
  for (const std::string& line : split_lines(*found)) {
    const auto fields = split_fields(line);
    if (!fields.empty() && fields[0] != address_) {
      return Error{Code::Corrupt,
                   desired_.name + " resolves to " + fields[0] + ", not " + address_};
    }
  }
  return {};
}

}  // namespace skep::agent::identity
