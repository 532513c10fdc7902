// The file format of `skep state export` and `import`. It holds the ledger (the coordinator's
// database), the cluster's secrets and its certificate authorities.
//
//   skep state 4 LENGTH        4 is kLedgerFormat
//   {...}                      LENGTH bytes of JSON
//   sha256 HEX                 checksum of the two lines above, including their newlines

#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "common/units.h"
#include "coordinator/model/ledger/ledger.h"

namespace skep::coordinator {

/// The size limit of a whole export. It is ample for 10,000 events of 300 bytes, and 64 nodes with
/// about ten facts and files each.
inline constexpr Bytes kMaxStateExportSize = mib(64);
/// The limit for one included file, such as a key or a certificate.
inline constexpr Bytes kMaxExportedFileSize = mib(1);

struct StateFile {
  std::string cluster;          // The cluster's name.
  Utc at;                       // When the state was exported.
  Facts facts;                  // The ledger's key-value entries.
  std::vector<Intent> intents;  // The ledger's records of irreversible actions.
  std::vector<LedgerEvent> events;
  /// File contents by path within the state directory, such as "secrets/gossip_key.1".
  std::map<std::string, std::string> files;

  bool operator==(const StateFile&) const = default;
};

std::string encode(const StateFile& state);

/// Fails with Code::Corrupt if the file is truncated, was modified or holds a malformed value; with
/// Code::Invalid if it is not a state export or lists a forbidden path; and with Code::Refused if
/// it has another format version.
Result<StateFile> decode_state(std::string_view text);

/// Returns true if an export may contain `path`, such as "known_hosts.sw1".
bool is_exportable_path(std::string_view path);

}  // namespace skep::coordinator
