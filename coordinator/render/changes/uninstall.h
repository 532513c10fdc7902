// The result of `skep uninstall`. Pure.

#pragma once

#include <string>
#include <vector>

#include "coordinator/model/view/json_output.h"
#include "coordinator/render/errors.h"
#include "coordinator/render/text.h"
#include "protocol/report/uninstall_report.h"

namespace skep::coordinator {

struct UninstalledHost {
  NodeId name;  // The machine name, or the address of a host that has left the cluster.
  Result<protocol::UninstallReport> result;
};

struct UninstallSummary {
  std::string cluster;
  std::vector<UninstalledHost> hosts;
  bool whole_cluster = false;
  std::vector<std::string> skipped;  // --missing
  ProviderCapabilities capabilities;
  std::string retry;  // The command that repeats this one.
};

/// Returns the status for the first host that failed, or success.
Exit uninstall_exit(const UninstallSummary& summary);

/// Says for each host what is left and how to use it. Sanitizes what the hosts have reported.
std::string uninstall_text(const UninstallSummary& summary, const Style& style);

/// Returns a document that matches packaging/schema/uninstall.json.
void uninstall_fields(Fields& f, const UninstallSummary& summary, Utc at);

}  // namespace skep::coordinator
