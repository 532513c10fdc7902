// Reads `skep-agent witness` on every node, over one SSH connection each, and fetches the copy of
// the state whenever a node has another one.

#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "common/mailbox.h"
#include "coordinator/cluster/cluster_context.h"
#include "coordinator/config/limits.h"
#include "coordinator/model/nodes/machine.h"
#include "coordinator/policy/standby/takeover.h"
#include "coordinator/state/state_file.h"

namespace skep::coordinator {

class WitnessFeed {
 public:
  /// `context` must outlive the feed. With `for_standby`, the nodes report that there is a standby.
  WitnessFeed(const ClusterContext& context, bool for_standby)
      : context_(context), for_standby_(for_standby) {}

  /// Follows the nodes that `facts` have, and takes in their reports without blocking. Returns the
  /// newest authentic copy that has arrived since the last call, which may be older than `facts`.
  std::optional<StateFile> poll(const Facts& facts);

  const Witnesses& witnesses() const { return witnesses_; }

 private:
  struct Arrival {
    NodeId node;
    protocol::WitnessReport report;
    Tick at;
    std::string copy;  // Empty unless it has changed.
  };

  /// The connection to one node, which is reopened until the object is destroyed.
  class Stream {
   public:
    Stream(Machine machine, std::vector<std::string> ssh, bool for_standby, Mailbox<Arrival>& out);
    ~Stream() { cancel_ = true; }
    const std::vector<std::string>& ssh() const { return ssh_; }

   private:
    void read(bool for_standby);
    void on_line(std::string_view line);
    std::vector<std::string> command(const std::vector<std::string>& argv) const;

    const Machine machine_;
    const std::vector<std::string> ssh_;
    Mailbox<Arrival>& out_;
    std::string fetched_digest_;
    std::atomic<bool> cancel_ = false;
    std::jthread thread_;  // Last, so that it is joined first.
  };

  Result<void> follow(const Facts& facts);

  const ClusterContext& context_;
  const bool for_standby_;
  std::optional<protocol::LedgerVersion> followed_;
  Tick followed_at_;
  Witnesses witnesses_;
  Mailbox<Arrival> arrivals_{4 * kMaxNodes};
  std::map<NodeId, std::unique_ptr<Stream>> streams_;
};

/// Orders the copies of one cluster. Those of the same version differ in purchases or files.
bool is_newer_copy(const StateFile& copy, const StateFile& other);

}  // namespace skep::coordinator
