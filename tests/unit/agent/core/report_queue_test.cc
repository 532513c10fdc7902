#include "agent/core/report_queue.h"

#include <gtest/gtest.h>

namespace skep::agent {
namespace report_queue_test {

using protocol::Report;

TEST(ReportQueueTest, KeepsTheNewestReportOfEachReconcilerOnOverflow) {
  ReportQueue queue;
  const auto report = [](const char* reconciler, std::string message) {
    return Report{.reconciler = ReconcilerName(reconciler), .message = std::move(message)};
  };
  queue.put(report("rare", "once"), Tick{});
  for (std::size_t i = 0; i < kMaxQueuedReports + 10; ++i)
    queue.put(report("busy", std::to_string(i)), Tick{});
  EXPECT_EQ(queue.size(), kMaxQueuedReports);
  const auto all = queue.take(Tick{});
  EXPECT_EQ(all.front().message, "once");
  EXPECT_EQ(all[1].message, "11");
  EXPECT_EQ(all.back().message, std::to_string(kMaxQueuedReports + 9));
  EXPECT_EQ(queue.size(), 0U);
}

TEST(ReportQueueTest, AddsTheQueuedTimeToTheAge) {
  ReportQueue queue;
  queue.put(Report{.reconciler = ReconcilerName("galera"), .age = Duration(200)},
            Tick{} + Duration(1'000));

  const auto all = queue.take(Tick{} + Duration(21'000));

  EXPECT_EQ(all.front().age, Duration(20'200)) << "the member may have died meanwhile";
}

}  // namespace report_queue_test
}  // namespace skep::agent
