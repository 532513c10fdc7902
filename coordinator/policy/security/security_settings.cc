#include "coordinator/policy/security/security_settings.h"

#include <fmt/format.h>

namespace skep::coordinator {
namespace {

SecurityConfig with_recorded_security(SecurityConfig security, const Facts& facts) {
  security.tls = !facts.get(fact::kTlsDisabled);
  security.consul_acls = !facts.get(fact::kConsulAclsDisabled);
  return security;
}

}  // namespace

SecurityConfig effective_security(SecurityConfig configured, const Facts& facts) {
  const bool up = facts.has(fact::kQuorateGate) && facts.get(fact::kDown) != DownState::Done;
  return up ? with_recorded_security(configured, facts) : configured;
}

std::optional<Decision> record_security_settings(const PolicyInput& input) {
  const SecurityConfig& security = input.config.security;
  if (security == with_recorded_security(security, input.state.facts)) return std::nullopt;
  return Decision{.entries = {Put{{{fact::kTlsDisabled, !security.tls},
                                   {fact::kConsulAclsDisabled, !security.consul_acls}}}},
                  .event = EventKind::SecurityChanged,
                  .message = fmt::format("security.tls is {}, and security.consul_acls is {}",
                                         security.tls, security.consul_acls)};
}

}  // namespace skep::coordinator
