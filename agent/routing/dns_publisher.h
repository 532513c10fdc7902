// Maintains this node's two instances of the Consul service `mariadb`.
//
// One stands for the node's own member and may have the tag `reader`. The other has the tag
// `writer` and the writer's address, and expires unless it is renewed. Every node publishes the
// writer, so the name neither depends on one agent nor keeps what a dead agent last believed.

#pragma once

#include <optional>
#include <string>

#include "agent/routing/routes.h"

namespace skep::agent::routing {

class DnsPublisher {
 public:
  /// Returns the call to make now, if any. Call this at least every two seconds, and on_result()
  /// exactly once for each call.
  std::optional<CallConsul> next(const protocol::NodeSpec& spec, const Snapshot& snapshot,
                                 Tick now);
  void on_result(const EffectResult& result, Tick now);

  /// Returns whether the node's own member was last registered successfully.
  bool member_listed() const { return member_listed_; }
  /// Returns the writer that Consul has accepted. Empty if there is none, or if a call has failed.
  const NodeId& listed_writer() const { return listed_writer_; }

 private:
  std::optional<CallConsul> choose_call(const protocol::NodeSpec& spec, const Snapshot& snapshot,
                                        Tick now);

  /// The registrations last sent: JSON, "" for a removal, or nullopt if Consul's state is unknown.
  std::optional<std::string> member_;
  std::optional<std::string> writer_;
  NodeId sent_writer_;
  NodeId listed_writer_;
  Secret token_;
  bool member_listed_ = false;
  bool in_flight_ = false;
  bool removing_ = false;  // The call in flight is a removal.
  Tick retry_at_{};
  Tick renew_at_{};
  Tick resend_at_{};
};

}  // namespace skep::agent::routing
