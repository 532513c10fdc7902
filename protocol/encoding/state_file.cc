#include "protocol/encoding/state_file.h"

#include <nlohmann/json.hpp>
#include <utility>

#include "common/reasons/state.h"
#include "protocol/encoding/fields.h"
#include "protocol/version.h"

namespace skep::protocol {
namespace {

// Each overload returns false if the value has the wrong type or is out of range.

bool read_state_value(const nlohmann::json& from, std::uint64_t& to) {
  if (!from.is_number_unsigned()) return false;
  to = from.get<std::uint64_t>();
  return std::in_range<std::int64_t>(to);
}

/// Reads a seqno, where -1 means unknown.
bool read_state_value(const nlohmann::json& from, std::int64_t& to) {
  if (!from.is_number_integer()) return false;
  to = from.get<std::int64_t>();
  return to >= (from.is_number_unsigned() ? 0 : -1);
}

bool read_state_value(const nlohmann::json& from, std::string& to) {
  if (!from.is_string()) return false;
  to = from.get<std::string>();
  return true;
}

template <typename Kind>
bool read_state_value(const nlohmann::json& from, Id<Kind>& to) {
  return read_state_value(from, to.value);
}

}  // namespace

std::string encode_state(const PersistentState& state) {
  nlohmann::json object;
  object["format"] = kStateFormat;
  fields(state, [&](const char* key, const auto& field) {
    if constexpr (requires { field.value; }) {
      object[key] = field.value;
    } else {
      object[key] = field;
    }
  });
  return object.dump(1, ' ', false, nlohmann::json::error_handler_t::replace) + "\n";
}

Result<PersistentState> decode_state(std::string_view text) {
  const auto object = nlohmann::json::parse(text, nullptr, false);
  if (!object.is_object()) return Error{Code::Corrupt, "the agent state is not a JSON object"};
  std::string invalid_key;
  const auto read = [&](const char* key, auto& field) {
    const auto value = object.find(key);
    if (value != object.end() && !read_state_value(*value, field)) invalid_key = key;
  };
  std::uint64_t format = 1;  // Skep 0.1 wrote no version.
  read("format", format);
  if (invalid_key.empty() && format != kStateFormat) return unsupported_state(format);
  PersistentState state;
  fields(state, read);
  if (!invalid_key.empty()) {
    return Error{Code::Corrupt, "the agent state has an invalid value for " + invalid_key};
  }
  if (state.cluster.empty() && (state.term > 0 || state.epoch > 0)) {
    return Error{Code::Corrupt, "the agent state has a term or an epoch, but no cluster id"};
  }
  return state;
}

Error unsupported_state(std::uint64_t format) {
  const std::string writer = format == 1 ? "Skep 0.1" : "another version of Skep";
  return {Code::Refused,
          "the node was set up by " + writer + ", and this version cannot read its state",
          Reason::NodeStateUnsupported,
          {.cause = "The files in /var/lib/skep have format " + std::to_string(format) +
                    ", but format " + std::to_string(kStateFormat) +
                    " is required. Nothing was changed on the node.",
           .fix = {"Keep managing this cluster with the version that created it, or",
                   "dump its databases and load them into a new cluster on clean hosts."}}};
}

std::string print_state_script() {
  std::string is_format_1 = "false";
  for (const char* path : kFormat1Paths) is_format_1 += std::string(" || [ -f ") + path + " ]";
  return "if " + is_format_1 + R"(; then echo '{"format": 1}'; else cat )" + kStatePath +
         " 2>/dev/null; fi\n";
}

}  // namespace skep::protocol
