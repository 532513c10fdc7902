// The host list: what Skep keeps of the JSON that `hosts_from` supplies.
//
//   {"nodes": [{"name": "sw1", ...}], "spares": [...], "host_keys": {...}}
//
// The text of a configuration is skep.yaml followed by its host list, as a comment. Whatever saves,
// compares, exports or parses that text therefore has the hosts that belong to it.

#pragma once

#include <string>
#include <string_view>

#include "common/result.h"
#include "common/units.h"

namespace skep::coordinator::config {

/// The most JSON that a source may supply. That includes outputs that are not for Skep.
inline constexpr Bytes kMaxHostSourceSize = mib(4);

/// Returns the host list in `json`, in a canonical form.
///
/// `json` is either the list itself, or all outputs as `tofu output -json` prints them. In that
/// case the list is the output named `output`, and neither the result nor an error has anything of
/// the others. Fails with Code::Invalid if the shape is wrong, or a name or value has unsafe
/// characters. The message is a sentence without its subject, the source. The parser checks
/// everything else.
Result<std::string> extract_host_list(std::string_view json, const std::string& output);

/// Returns `list` with the host keys of `newer` added. A list without host keys stays as it is.
std::string with_host_keys_of(const std::string& list, const std::string& newer);

struct ConfigText {
  std::string written;    // skep.yaml
  std::string host_list;  // Empty if there is none.
};

/// Convert between the text of a configuration and its parts, without changing either part.
std::string join_config_text(const ConfigText& parts);
ConfigText split_config_text(const std::string& text);

}  // namespace skep::coordinator::config
