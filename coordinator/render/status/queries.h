// The output of `skep queries`. Pure.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "coordinator/model/view/json_output.h"
#include "coordinator/model/view/view.h"
#include "coordinator/render/text.h"

namespace skep::coordinator {

using QueryMeasure = std::uint64_t protocol::QueryDigest::*;

struct RankedQuery {
  protocol::QueryDigest digest;  // The sum over `members`. Safe to print.
  std::vector<NodeId> members;
};

struct QueryRanking {
  Duration period{0};  // The longest of any member.
  std::uint64_t total_time_us = 0;
  std::vector<RankedQuery> queries{};
  std::vector<NodeId> unknown{};  // The members that have no statistics.
};

/// Adds up the members' reports, and sorts the result by `measure`. A member reports only the top
/// of its own rankings, so the sums can be too low.
QueryRanking rank_queries(const View& view, QueryMeasure measure);

/// Unless `full` is set, each statement is cut off at the end of its line.
std::string queries_text(const QueryRanking& ranking, bool full, const Style& style);
void queries_fields(Fields& f, const View& view, const QueryRanking& ranking);

}  // namespace skep::coordinator
