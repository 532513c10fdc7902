#include "agent/runtime/executor/damaged_status.h"

#include <gmock/gmock.h>

namespace skep::agent::executor {
namespace damaged_status_test {

Rows intact_status() {
  return {{{"wsrep_last_committed", "41"},
           {"wsrep_local_state_comment", "Synced"},
           {"WSREP_INCOMING_ADDRESSES", "10.0.0.1:3306,,10.0.0.3:3306"},
           {"wsrep_cluster_status", "Primary"}}};
}

TEST(DamagedStatusTest, FindsGarbledValuesAndMissingRows) {
  EXPECT_FALSE(is_damaged_status(intact_status()));
  for (const unsigned row : {0U, 1U, 2U}) {
    Rows status = intact_status();
    status.rows[row][1] = "\x90\x1f\x7f";
    EXPECT_TRUE(is_damaged_status(status)) << row;
    status.rows.erase(status.rows.begin() + row);
    EXPECT_EQ(is_damaged_status(status), row > 0) << "Not every query asks for the seqno";
  }
}

TEST(DamagedStatusTest, IgnoresOtherResults) {
  EXPECT_FALSE(is_damaged_status({{{"wsrep_cluster_status", "Disconnected"}}}));
  EXPECT_FALSE(is_damaged_status({{{"wsrep_ready", "ON"}}}));
  EXPECT_FALSE(is_damaged_status({}));
}

TEST(DamagedStatusTest, RepeatsAQueryAFewTimes) {
  const Rows damaged{{{"wsrep_cluster_status", "Primary"}}};
  int calls = 0;
  const auto recovers = [&] { return ++calls < 3 ? damaged : intact_status(); };
  EXPECT_EQ(repeat_while_damaged(recovers).value().rows, intact_status().rows);
  EXPECT_EQ(calls, 3);
  EXPECT_EQ(repeat_while_damaged([&] { return damaged; }).value().rows, damaged.rows);
}

}  // namespace damaged_status_test
}  // namespace skep::agent::executor
