#include "agent/routing/dns_publisher.h"

#include <string_view>

#include "agent/clients/client_path.h"
#include "agent/clients/consul.h"
#include "agent/effects/results.h"

namespace skep::agent::routing {
namespace {

constexpr const char* kMemberId = "mariadb";
constexpr const char* kWriterId = "mariadb-writer";
constexpr std::string_view kWriterFields =
    R"("Tags":["writer"],"Check":{"TTL":"12s","Status":"passing"})";
constexpr Duration kRenewInterval{3'000};
constexpr Duration kConsulRetryDelay{1'000};
/// Repairs a registration that was changed by hand.
constexpr Duration kResendInterval{30'000};

std::string service_body(const std::string& id, const ClientPath& member, std::string_view fields) {
  return R"({"ID":")" + id + R"(","Name":"mariadb","Address":")" + member.address + R"(","Port":)" +
         std::to_string(member.port) + "," + std::string(fields) + "}";
}

}  // namespace

std::optional<CallConsul> DnsPublisher::next(const protocol::NodeSpec& spec,
                                             const Snapshot& snapshot, Tick now) {
  if (in_flight_ || now < retry_at_) return std::nullopt;
  removing_ = false;
  // Consul maintains a service with the token that registered it, so register again with a new one.
  if (token_ != spec.consul.acl.node_token) {
    token_ = spec.consul.acl.node_token;
    member_.reset();
    writer_.reset();
  }
  auto call = choose_call(spec, snapshot, now);
  if (call) call->token = token_;
  in_flight_ = call.has_value();
  return call;
}

std::optional<CallConsul> DnsPublisher::choose_call(const protocol::NodeSpec& spec,
                                                    const Snapshot& snapshot, Tick now) {
  const auto send = [this](const std::string& id, const std::string& body) {
    removing_ = body.empty();
    return CallConsul{.method = "PUT",
                      .path = "/v1/agent/service/" + (removing_ ? "deregister/" + id : "register"),
                      .body = body};
  };
  // A node that reaches no member would not learn of a new writer. It withdraws its entry, or the
  // name would resolve to both the old writer and the new one.
  const Member* writer = active_writer(snapshot);
  // A client that reached the writer before its role would keep a read-only session.
  const bool awaits_role = writer != nullptr && spec.endpoint.single_writer &&
                           writer->role.value_or(MemberRole::Writer) != MemberRole::Writer;
  const bool known = writer != nullptr && !awaits_role &&
                     (snapshot.sees_primary || !writer->unreachable_only_here);
  std::string body =
      known ? service_body(kWriterId, client_path(spec, writer->peer), kWriterFields) : "";
  if (writer_ != body) {
    writer_ = body;
    sent_writer_ = known ? writer->peer.node : NodeId{};
    renew_at_ = now;  // Registering again keeps the state of an expired check.
    return send(kWriterId, body);
  }
  if (const auto role = dns_role(snapshot, spec.node)) {
    const char* tags = role == DnsRole::Reader ? R"("Tags":["reader"])" : R"("Tags":[])";
    const ClientPath own = client_path(spec, spec.self());
    body = role == DnsRole::Absent ? "" : service_body(kMemberId, own, tags);
    const bool is_resend_due = !body.empty() && now >= resend_at_;
    if (member_ != body || is_resend_due) {
      member_ = body;
      resend_at_ = now + kResendInterval;
      return send(kMemberId, body);
    }
  }
  if (!known || now < renew_at_) return std::nullopt;
  renew_at_ = now + kRenewInterval;
  return CallConsul{.method = "PUT",
                    .path = std::string("/v1/agent/check/pass/service:") + kWriterId};
}

void DnsPublisher::on_result(const EffectResult& result, Tick now) {
  in_flight_ = false;
  // Consul may answer the removal of an unknown service with an error.
  const auto body = http_body(result);
  const bool succeeded =
      removing_ ? result && !consul::is_denied(result) : body && body->has_value();
  if (succeeded) {
    if (member_) member_listed_ = !member_->empty();
    listed_writer_ = sent_writer_;
    return;
  }
  // Consul may have restarted without its services, so both are sent again.
  member_.reset();
  writer_.reset();
  listed_writer_ = {};
  retry_at_ = now + kConsulRetryDelay;
}

}  // namespace skep::agent::routing
