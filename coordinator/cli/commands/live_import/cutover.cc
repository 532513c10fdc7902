#include "coordinator/cli/commands/live_import/cutover.h"

#include <utility>

#include "common/explanation.h"
#include "coordinator/cli/commands/live_import/follow.h"
#include "coordinator/cli/commands/live_import/sequences.h"
#include "coordinator/cli/commands/live_import/server_facts.h"

namespace skep::coordinator::live_import {
namespace {

/// Notices a busy source before the operator has waited for the checksums.
constexpr const char* kWatchForWrites = "DO SLEEP(2);\n";

Result<void> check_unchanged(SqlSession& source, const GtidPosition& expected) {
  const auto position = read_binlog_position(source);
  if (!position) return position.error();
  if (*position == expected) return {};
  return refusal(Reason::ImportSourceBusy,
                 "the source is still being written, so the cluster keeps following it",
                 {"Writes after the cutover would be lost.",
                  {"its position moved from " + expected.text() + " to " + position->text()},
                  {"Stop the applications, and run this on the source:",
                   "SET GLOBAL read_only = ON, GLOBAL event_scheduler = OFF;",
                   "Accounts with ALL PRIVILEGES on *.* can still write, so disconnect them. Then:",
                   "skep import --cutover"}});
}

}  // namespace

Result<FinalState> verify_final_state(const Members& members, const Record& record,
                                      const OnProgress& on_progress) {
  on_progress("Checking that " + record.source.address() + " is no longer written");
  const auto session = members.front().connect_to(record.source);
  if (!session) return session.error();
  SqlSession& source = **session;
  const auto position = read_binlog_position(source);
  if (!position) return position.error();
  if (auto sent = source.send(kWatchForWrites); !sent) return sent.error();
  const auto follower = start_following(members, record);
  if (!follower) return follower.error();
  if (auto quiet = check_unchanged(source, *position); !quiet) return quiet.error();
  if (auto replica = catch_up(*follower, record.source, *position, on_progress); !replica)
    return std::move(replica).error();

  if (auto copied = copy_sequences(source, *follower); !copied) return copied.error();
  const auto compared = compare_with_source(members, record, on_progress);
  // A firewall may have dropped the idle connection during a long comparison.
  const auto fresh = members.front().connect_to(record.source);
  if (!fresh) return fresh.error();
  const auto facts = read_settings(**fresh);
  if (!facts) return facts.error();
  // This comes first, because a late write also explains a difference.
  if (auto quiet = check_unchanged(**fresh, *position); !quiet) return quiet.error();
  if (!compared) return compared.error();
  const auto rights = record.rights.empty() ? Rights() : read_rights(members);
  if (!rights) return rights.error();
  return FinalState{*position, *compared, (*facts)["read_only"] != "OFF",
                    accounts_with_new_rights(record.rights, *rights)};
}

}  // namespace skep::coordinator::live_import
