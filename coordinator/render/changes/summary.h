// Formats what `skep up`, `skep recover` and `skep down` print when they end. Pure.
//
// `view` is the snapshot of the cluster's status at that moment. After a failure or an interrupt,
// the text says what happened and tells the operator to resume with the command line `retry`.

#pragma once

#include <string>

#include "coordinator/model/view/json_output.h"
#include "coordinator/model/view/view.h"
#include "coordinator/render/text.h"

namespace skep::coordinator {

/// Returns the result of `skep up`: the cluster's state, a timeline of the work and next steps.
/// `via_service` is true if a running `skep serve` did the work. If it is false, the summary of a
/// successful change recommends starting that service.
std::string up_summary_text(const View& view, const Style& style,
                            const std::string& retry = "skep up", bool via_service = false);
/// Returns the result of `skep recover`. Unlike up_summary_text(), it does not report a failure
/// just because some nodes are not serving: the operator may have left them out of the recovery.
std::string recover_summary_text(const View& view, const Style& style, const std::string& retry,
                                 bool via_service);
/// Returns the output of `skep up -o json`, with an "error" object unless `exit_code` is 0.
void up_fields(Fields& f, const View& view, int exit_code);

/// What `skep down` did, beyond what the status snapshot shows.
struct DownSummary {
  /// The Galera member that stopped last, with the cluster's UUID and the sequence number of the
  /// member's last transaction: "sw3 at UUID:10482". Empty if none is recorded.
  std::string last_stopped;
  /// Whether the packages that Skep installed were removed (--purge).
  bool purged = false;
  /// Whether the data on every node was deleted (--wipe-data).
  bool wiped = false;
};

/// Returns the result of `skep down`: what was kept, what was removed, and how to start again.
std::string down_summary_text(const View& view, const DownSummary& summary, const Style& style,
                              const std::string& retry = "skep down");
/// Returns the output of `skep down -o json`, with an "error" object unless `exit_code` is 0.
void down_fields(Fields& f, const View& view, const DownSummary& summary, int exit_code);

}  // namespace skep::coordinator
