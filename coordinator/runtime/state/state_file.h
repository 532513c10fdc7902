// StateFile: a ledger with its secrets and its CA as one text, for `skep state export | import`.
// Pure.
//
//   skep state 2 LENGTH        2 is kLedgerFormat
//   {...}                      LENGTH bytes of JSON
//   sha256 HEX                 of the two lines above, with their ends

#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "common/units.h"
#include "coordinator/model/ledger.h"

namespace skep::coordinator {

/// A state in one file: 10,000 events of 300 bytes, 64 nodes with some ten facts and files each;
/// and one file of it, a key or a certificate.
inline constexpr Bytes kMaxStateExportSize = mib(64);
inline constexpr Bytes kMaxExportedFileSize = mib(1);

struct StateFile {
  std::string cluster;  // its name
  Utc at;
  Facts facts;
  std::vector<Intent> intents;
  std::vector<LedgerEvent> events;
  std::map<std::string, std::string> files;  // "secrets/curve": below the state folder

  bool operator==(const StateFile&) const = default;
};

std::string encode(const StateFile& state);

/// Fails with Code::Corrupt if the file is truncated, was modified or holds a malformed value; with
/// Code::Invalid if it is not a state export or lists a forbidden path; and with Code::Refused if
/// it has another format version.
Result<StateFile> decode_state(std::string_view text);

/// Whether a state may bring this file along: "secrets/root_password", "known_hosts.sw1".
bool is_exportable_path(std::string_view path);

}  // namespace skep::coordinator
