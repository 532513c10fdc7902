#include "coordinator/store/ledger_codec.h"

#include <algorithm>
#include <concepts>
#include <optional>
#include <utility>

#include "common/json_codec.h"
#include "common/reasons/state.h"
#include "coordinator/store/ledger_fields.h"
#include "protocol/encoding/enum_names.h"

namespace skep::coordinator {

namespace {

/// Checks the constraints that a value's type does not express.
template <typename T>
bool is_well_formed(const T& value) {
  if constexpr (std::same_as<T, protocol::Position>) {
    return protocol::parse_position(to_string(value)).has_value();
  } else if constexpr (std::same_as<T, Exclusion>) {
    return !value.diverged_at || is_well_formed(*value.diverged_at);
  } else if constexpr (std::same_as<T, BootstrapIntent>) {
    return !value.from || is_well_formed(*value.from);
  } else {
    return true;
  }
}

template <typename T>
std::string encode_value(const T& value) {
  if constexpr (std::same_as<T, JsonObject>) {
    return value.text;
  } else {
    return dump_json(encode_json(value));
  }
}

/// Returns whether `encoded` says what `stored` does. Any release may add reason codes, which an
/// earlier one reads as Reason::None. A later format may add members.
bool is_preserved(const Json& stored, const Json& encoded, std::int64_t format) {
  return stored == encoded ||
         std::ranges::all_of(Json::diff(stored, encoded), [&](const Json& change) {
           const std::string kind = json_string(change, "op");
           if (kind == "add") return format < kLedgerFormat;
           return kind == "replace" && json_string(change, "path").ends_with("/reason");
         });
}

template <typename T>
std::optional<T> decode_value(const std::string& text, std::int64_t format = kLedgerFormat) {
  const auto json = parse_json(text);
  if (!json) return std::nullopt;
  if constexpr (std::same_as<T, JsonObject>) {
    return json->is_object() ? std::optional(JsonObject{text}) : std::nullopt;
  } else {
    auto value = decode_json<T>(*json);
    // decode_json() tolerates missing and unknown members. Encoding the result again reveals them.
    if (!value || !is_preserved(*json, encode_json(*value), format) || !is_well_formed(*value))
      return std::nullopt;
    return std::move(*value);
  }
}

template <typename T>
FactUpdate decode_update(FactId id, const FactRow& row, std::int64_t format) {
  return {Fact<T>{id, row.subject}, decode_value<T>(row.value, format)};
}

/// Indexed by FactId.
constexpr FactUpdate (*kFactDecoders[])(FactId, const FactRow&, std::int64_t) = {
#define FACT(key, name, type) decode_update<type>,
#define NODE_FACT FACT
#define NAMED_FACT FACT
#include "coordinator/model/ledger/facts.def"
#undef FACT
#undef NODE_FACT
#undef NAMED_FACT
};

template <std::size_t Index = 0>
std::optional<IntentParams> decode_params(IntentKind kind, const std::string& text) {
  if constexpr (Index + 1 < std::variant_size_v<IntentParams>) {
    if (static_cast<std::size_t>(kind) != Index) return decode_params<Index + 1>(kind, text);
  }
  return decode_value<std::variant_alternative_t<Index, IntentParams>>(text);
}

}  // namespace

Result<void> check_ledger_format(std::int64_t version) {
  if (version >= kOldestLedgerFormat && version <= kLedgerFormat) return {};
  const std::string formats = "(format " + std::to_string(version) +
                              "; this version reads format " + std::to_string(kLedgerFormat) + ")";
  if (version > kLedgerFormat) {
    return Error{Code::Refused,
                 "written by a later version of Skep " + formats + ". Nothing was changed",
                 Reason::LedgerFormatTooNew,
                 {.fix = {"Use the version of Skep that wrote it."}}};
  }
  return Error{Code::Refused,
               "written by Skep 0.1 " + formats + ". Nothing was changed",
               Reason::LedgerFormatTooOld,
               {.cause = "State from Skep 0.1 cannot be upgraded.",
                .fix = {"Keep using Skep 0.1 for this cluster, or dump its databases and load them "
                        "into a new cluster that you create from another directory."}}};
}

Error ledger_corruption(const std::string& problem) {
  return {Code::Corrupt, problem + "; restore it from a copy. Nothing was changed",
          Reason::LedgerCorrupt};
}

FactRow encode_fact(const FactUpdate& update) {
  const auto encode = [](const auto& value) { return encode_value(value); };
  return {.name = std::string(kFactSchema[update.id].name),
          .subject = update.subject,
          .value = update.value ? std::visit(encode, *update.value) : ""};
}

Result<FactUpdate> decode_fact(const FactRow& row, std::int64_t format) {
  const std::string key = row.name + (row.subject.empty() ? "" : " for " + row.subject);
  const FactId id = fact_id(row.name);
  if (id == kFactCount || (kFactSchema[id].scope == FactScope::Cluster) != row.subject.empty()) {
    return ledger_corruption("the ledger holds the unknown fact " + key);
  }
  FactUpdate update = kFactDecoders[id](id, row, format);
  if (!update.value) return ledger_corruption("the ledger holds a malformed value of " + key);
  return update;
}

IntentRow encode_intent(const Intent& intent) {
  const auto encode = [](const auto& params) { return encode_value(params); };
  return {.id = intent.id,
          .kind = std::string(protocol::to_string(intent.kind())),
          .node = intent.node.value,
          .params = std::visit(encode, intent.params),
          .state = std::string(protocol::to_string(intent.state)),
          .opened_at_ms = intent.at.time_since_epoch().count(),
          .outcome = encode_value(intent.outcome)};
}

Result<Intent> decode_intent(const IntentRow& row) {
  const auto kind = protocol::parse_enum<IntentKind>(row.kind);
  const auto state = protocol::parse_enum<IntentState>(row.state);
  auto params = kind ? decode_params(*kind, row.params) : std::nullopt;
  auto outcome = decode_value<IntentOutcome>(row.outcome);
  if (!state || !params || !outcome) {
    return ledger_corruption("the ledger holds the malformed intent " + std::to_string(row.id));
  }
  return Intent{.id = row.id,
                .node = NodeId(row.node),
                .params = std::move(*params),
                .state = *state,
                .at = Utc(Duration(row.opened_at_ms)),
                .outcome = std::move(*outcome)};
}

Result<EventKind> decode_event_kind(std::string_view name) {
  if (const auto kind = protocol::parse_enum<EventKind>(name)) return *kind;
  return ledger_corruption("the ledger holds an event of the unknown kind " + std::string(name));
}

}  // namespace skep::coordinator
