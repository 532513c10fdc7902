// The sizes of MariaDB's buffer pool and preallocated files. Each is the one in skep.yaml, or else
// one that suits the host.

#pragma once

#include "common/units.h"
#include "protocol/messages.h"
#include "protocol/spec/node_spec.h"

namespace skep::protocol {

Bytes buffer_pool_size(const NodeSpec& spec, const HostFacts& host);
Bytes redo_log_size(const NodeSpec& spec, const HostFacts& host);
Bytes gcache_size(const NodeSpec& spec);

/// Returns the size that the redo log has unless skep.yaml sets it.
Bytes default_redo_log_size(const NodeSpec& spec, const HostFacts& host);

}  // namespace skep::protocol
