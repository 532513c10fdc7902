// The final output of `up`, `recover` and `down`, after success or failure. Pure.

#pragma once

#include <string>

#include "common/json.h"
#include "coordinator/cli/render/text.h"
#include "coordinator/model/view.h"

namespace skep::coordinator {

/// `retry` is the command that resumes after a failure. Unless `via_service` is set, the summary
/// recommends starting the service.
std::string up_summary_text(const View& view, const Style& style,
                            const std::string& retry = "skep up", bool via_service = false);
/// Like up_summary_text(), but excluded nodes need not be serving.
std::string recover_summary_text(const View& view, const Style& style, const std::string& retry,
                                 bool via_service);
Json up_json(const View& view, int exit_code);

struct DownSummary {
  std::string last_stopped;  // The last member and its position ("sw3 at UUID:10482"), or "".
  bool purged = false;
  bool wiped = false;
};

std::string down_summary_text(const View& view, const DownSummary& summary, const Style& style,
                              const std::string& retry = "skep down");
Json down_json(const View& view, const DownSummary& summary, int exit_code);

}  // namespace skep::coordinator
