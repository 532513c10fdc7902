// Concern: what is wrong with a cluster now that somebody who sleeps would be told of.  Pure.

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/ids.h"
#include "coordinator/model/view.h"

namespace skep::coordinator {

/// Keys of what a verdict says begin with it.
constexpr std::string_view kOfHealth = "health.";
/// The key of a cluster that serves nobody.
constexpr std::string_view kServes = "serves";

struct Concern {
  NodeId node;      // empty: of the cluster as a whole
  std::string key;  // "serves": the same for as long as it is the same trouble
  bool critical = false;
  std::string words;
  bool quiet = false;  // holds, and is no reason to wake anybody who was not told of it before
  std::vector<std::string> seen;  // as `why` says it, and what to do next
  std::vector<std::string> next;

  bool operator==(const Concern&) const = default;
};

/// What ended the watch, or keeps it from beginning, is one trouble.
Concern nobody_watches(const std::string& why, std::vector<std::string> next);
/// The last view that there was before that, as old as it is by now, and with that trouble.
View unwatched(View last, const std::string& why, Utc now);

/// Who does not serve, and what the verdicts warn of.  Nothing of a cluster that is down on
/// purpose, or was never brought up; nor of a node in maintenance.
std::vector<Concern> concerns_of(const View& view);

}  // namespace skep::coordinator
