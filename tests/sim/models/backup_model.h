// One machine's backup service, as its agent sees it: a status file, and jobs that take a while.

#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "agent/effects/effect.h"
#include "protocol/backup/job.h"
#include "tests/sim/environment.h"
#include "tests/sim/models/galera_model.h"
#include "tests/sim/models/host_model.h"

namespace skep::sim {

class BackupModel {
 public:
  BackupModel(Environment& env, GaleraModel& galera, const HostModel& host, NodeId node)
      : env_(env), galera_(galera), host_(host), node_(std::move(node)) {}

  /// Returns nullopt for an effect that does not concern the service.
  std::optional<agent::EffectResult> handle(const agent::Effect& effect);
  void power_cut() { jobs_.clear(); }

 private:
  struct Job {
    Tick ends{};
    protocol::BackupJobStatus status{};
  };

  protocol::BackupJobStatus submit(const protocol::BackupJobRequest& request);
  void cancel(const std::string& id);
  agent::FileContents status_file() const;

  Environment& env_;
  GaleraModel& galera_;
  const HostModel& host_;
  NodeId node_;
  std::map<std::string, Job> jobs_;
};

}  // namespace skep::sim
