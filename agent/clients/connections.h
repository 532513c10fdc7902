// Closes the connections of a member's clients without interrupting their transactions. Pure.

#pragma once

#include <string>

#include "agent/effects/effect.h"

namespace skep::agent {

/// How often to try. InnoDB refreshes its list of transactions only after 0.1 s without a reader.
inline constexpr Duration kCloseInterval{250};

/// Closes those connections that meet `condition` and are between two transactions. `condition` is
/// about the columns of information_schema.PROCESSLIST.
///
/// MariaDB has no atomic way to do that. A client that sends a statement in the fraction of a
/// millisecond between the check and the KILL loses its connection during that statement.
RunSql close_idle_connections(const std::string& condition);

/// Closes the connections that meet `condition`, whether or not they are in a transaction, but at a
/// moment when they are not committing. Their clients thus know that nothing more was committed. It
/// tries for some tens of milliseconds, and may miss a connection that commits without a break.
RunSql close_between_statements(const std::string& condition);

/// Like close_idle_connections(), but also rolls back open transactions.
RunSql close_connections(const std::string& condition);

}  // namespace skep::agent
