// A member's *role* in single-writer mode, and the statements that change it. See SINGLE_WRITER.md.
//
// The role is the first statement of the server's init_connect. So every probe can read it, it
// outlasts a restart of the agent, and a restart of the server removes it. With the role goes the
// list of the proxies that the member accepts.

#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "agent/effects/effect.h"
#include "protocol/spec/node_spec.h"

namespace skep::agent::routing {

enum class MemberRole : std::uint8_t {
  None,    // The server has just started, or the mode is off.
  Reader,  // New sessions of applications are read-only.
  Writer,  // It has applied all commits of its predecessor, and its reads are causal.
};

/// Returns an SQL expression for parse_role().
std::string role_expression();
MemberRole parse_role(std::string_view text);

/// The wsrep_sync_wait of the writer, which covers all reads and writes. See sets_sync_wait().
inline constexpr std::uint32_t kWriterSyncWait = 7;
/// Returns whether the role decides wsrep_sync_wait. It does not if the operator has set that.
bool sets_sync_wait(const protocol::NodeSpec& spec);

/// Returns the condition for the application sessions whose ID is above `floor`. It is about the
/// columns of information_schema.PROCESSLIST.
std::string is_application_session(std::uint64_t floor);

/// Waits until the member has applied all commits, and then makes it the writer if the writer
/// record still has `version`. Selects the previous role and the highest session ID at that time.
RunSql take_writer_role(const protocol::NodeSpec& spec, std::uint64_t version);

/// Makes the member a reader that accepts only `proxies`, a value of proxy_protocol_networks.
/// Closes the application sessions above `floor` if they can have come through a writer port.
RunSql take_reader_role(const protocol::NodeSpec& spec, std::uint64_t floor,
                        const std::string& proxies);

/// Leaves the server as its option file describes it.
RunSql clear_role(const protocol::NodeSpec& spec);

}  // namespace skep::agent::routing
