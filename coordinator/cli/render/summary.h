// UpEnd: how a bring-up or a taking down ended: the sentence, the bars, the critical path, what
// next.  Pure.

#pragma once

#include <string>

#include "common/json.h"
#include "coordinator/cli/render/text.h"
#include "coordinator/model/view.h"

namespace skep::coordinator {

/// `again`: the line that goes on where this one was broken off.  `served`: a service made it, and
/// watches from here on.
std::string up_summary_text(const View& view, const Style& style, const std::string& retry = "skep up",
                        bool via_service = false);
/// After `recover`: nodes that were left out may be short.
std::string recover_summary_text(const View& view, const Style& style, const std::string& retry,
                             bool via_service);
Json up_json(const View& view, int exit_code);

/// What `down` was asked for, and what the ledger says after it.
struct DownSummary {
  std::string
      last_stopped;  // the member stopped last and where it stood, "sw3 at UUID:10482"; may be empty
  bool purged = false;
  bool wiped = false;
};

std::string down_summary_text(const View& view, const DownSummary& summary, const Style& style,
                          const std::string& retry = "skep down");
Json down_json(const View& view, const DownSummary& summary, int exit_code);

}  // namespace skep::coordinator
