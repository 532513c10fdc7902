// The part of GaleraModel that decides whether a TLS handshake succeeds (galera.md 12).

#include <algorithm>

#include "agent/clients/tls_files.h"
#include "common/strings.h"
#include "tests/fakes/fake_certificates.h"
#include "tests/sim/models/galera_model.h"

namespace skep::sim {

GaleraModel::Certificates GaleraModel::installed_certificates(const NodeId& node) const {
  constexpr auto kDomain = protocol::TrustDomain::Galera;
  const Files& files = *members_.at(node).host.files;
  return {.authorities = files.read(agent::tls::ca_path(kDomain)).value_or(""),
          .own = files.read(agent::tls::certificate_path(kDomain)).value_or("")};
}

void GaleraModel::reload_certificates(const NodeId& node) {
  const Certificates installed = installed_certificates(node);
  Certificates& loaded = member(node).certificates;
  loaded.own = installed.own;
  if (!contains(loaded.authorities, installed.authorities))
    loaded.authorities += installed.authorities;
}

bool GaleraModel::trust_each_other(const Certificates& a, const Certificates& b) const {
  if (a.own.empty() && b.own.empty()) return true;
  const Utc now = env_.queue.clocks().utc;
  return fakes::fake_accepts(a.authorities, b.own, now) &&
         fakes::fake_accepts(b.authorities, a.own, now);
}

bool GaleraModel::can_connect(const NodeId& a, const NodeId& b) const {
  return links_.members_connected(a, b) &&
         (a == b || trust_each_other(members_.at(a).certificates, members_.at(b).certificates));
}

bool GaleraModel::can_connect_to_all(const NodeId& node, const Component& component) const {
  return std::ranges::all_of(component.view,
                             [&](const NodeId& name) { return can_connect(node, name); });
}

}  // namespace skep::sim
