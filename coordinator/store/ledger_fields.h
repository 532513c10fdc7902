// The keys under which the members of facts and intents are stored; see common/json_codec.h.

#pragma once

#include "coordinator/model/ledger/facts.h"
#include "coordinator/model/ledger/intent.h"
#include "protocol/encoding/fields.h"
#include "protocol/encoding/is.h"

namespace skep::coordinator {

void fields(protocol::Is<Exclusion> auto& m, auto&& f) {
  f("diverged_at", m.diverged_at);
}
void fields(protocol::Is<QuorumRecoveryRequest> auto& m, auto&& f) {
  f("epoch", m.epoch);
  f("survivor", m.survivor);
}
void fields(protocol::Is<RosterEntry> auto& m, auto&& f) {
  f("address", m.address);
  f("private_address", m.private_address);
  f("user", m.user);
  f("port", m.port);
  f("arbitrator", m.arbitrator);
  f("key", m.key);
  f("disk", m.disk);
  f("zone", m.zone);
}
void fields(protocol::Is<KeptMachine> auto& m, auto&& f) {
  f("id", m.id);
  f("private_address", m.private_address);
  f("powered_off", m.powered_off);
}
void fields(protocol::Is<ConditionAge> auto& m, auto&& f) {
  f("node", m.node);
  f("reason", m.reason);
  f("subject", m.subject);
  f("age_ms", m.age);
  f("seen_at_ms", m.seen_at);
}
void fields(protocol::Is<UsageRecord> auto& m, auto&& f) {
  f("age_ms", m.age);
  f("used", m.used);
}
void fields(protocol::Is<VolumeHistory> auto& m, auto&& f) {
  f("name", m.name);
  f("latest", m.latest);
  f("recent", m.recent);
  f("hourly", m.hourly);
}
void fields(protocol::Is<TrendHistory> auto& m, auto&& f) {
  f("saved_at_ms", m.saved_at);
  f("settled_view", m.settled_view);
  f("volumes", m.volumes);
}
void fields(protocol::Is<CredentialState> auto& m, auto&& f) {
  f("version", m.version);
  f("phase", m.phase);
}
void fields(protocol::Is<CertificateProfile> auto& m, auto&& f) {
  f("common_name", m.common_name);
  f("names", m.names);
  f("server", m.server);
  f("client", m.client);
  f("lifetime_ms", m.lifetime);
}
void fields(protocol::Is<IssuedCertificate> auto& m, auto&& f) {
  f("domain", m.domain);
  f("key_version", m.key_version);
  f("request", m.request);
  f("profile", m.profile);
  f("issued_at_ms", m.issued_at);
  f("authority_version", m.authority_version);
  f("authority", m.authority);
  f("certificate", m.certificate);
}
void fields(protocol::Is<ProvisionIntent> auto& /*m*/, auto&& /*f*/) {}
void fields(protocol::Is<InstallIntent> auto& /*m*/, auto&& /*f*/) {}
void fields(protocol::Is<SwarmInitIntent> auto& m, auto&& f) {
  f("incarnation", m.incarnation);
}
void fields(protocol::Is<NetworkCreateIntent> auto& m, auto&& f) {
  f("incarnation", m.incarnation);
}
void fields(protocol::Is<BootstrapIntent> auto& m, auto&& f) {
  f("epoch", m.epoch);
  f("from", m.from);
}
void fields(protocol::Is<RecoveryIntent> auto& m, auto&& f) {
  f("epoch", m.epoch);
  f("excluded", m.excluded);
}
void fields(protocol::Is<PermitIntent> auto& m, auto&& f) {
  f("number", m.number);
  f("reconciler", m.reconciler);
}
void fields(protocol::Is<DiskGrantIntent> auto& m, auto&& f) {
  f("disk", m.disk);
  f("machine_id", m.machine_id);
}
void fields(protocol::Is<PurchaseIntent> auto& m, auto&& f) {
  f("nonce", m.nonce);
}
void fields(protocol::Is<CancelIntent> auto& m, auto&& f) {
  f("guest_id", m.guest_id);
}
void fields(protocol::Is<IntentOutcome> auto& m, auto&& f) {
  f("message", m.message);
  f("refused", m.refused);
  f("guest_id", m.guest_id);
}

}  // namespace skep::coordinator
