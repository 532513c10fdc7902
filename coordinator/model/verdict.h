// Verdict: what is to be said of a member, or of the cluster, now: how grave, in words, since when,
// and how old the look is that it rests on.  Values.

#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/ids.h"
#include "common/reason.h"
#include "common/time.h"

namespace skep::coordinator {

/// Info needs no action: for example a running state transfer, or a problem that has just begun.
enum class Severity : std::uint8_t { Ok, Info, Warning, Critical };

/// Returns "ok", "info", "warning" or "critical".
std::string_view to_string(Severity severity);

/// One thing that holds now.
struct ActiveCondition {
  NodeId node;  // empty: of the cluster as a whole
  Severity severity = Severity::Info;
  Reason reason = Reason::None;
  std::string subject;  // See Condition::subject.
  std::string message;
  Duration duration{0};  // since it was first seen, without a break
};

struct Verdict {
  Severity severity = Severity::Ok;  // of the gravest remark
  Reason reason = Reason::None;      // Of that remark; None if there are no remarks.
  std::string message;                 // of that one; of a verdict that is well, that it is
  Duration duration{0};                 // of that one
  Duration age{0};                   // of the oldest look that counts here
  std::vector<ActiveCondition> conditions;       // gravest first, of those the oldest
};

/// Puts the remarks in order and takes the headline from the first.
Verdict make_verdict(std::vector<ActiveCondition> conditions, std::string healthy_message, Duration age);

}  // namespace skep::coordinator
