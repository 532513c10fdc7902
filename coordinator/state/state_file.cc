#include "coordinator/state/state_file.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <optional>

#include "common/json.h"
#include "common/sha256.h"
#include "coordinator/model/ledger/event_json.h"
#include "coordinator/store/ledger_codec.h"

namespace skep::coordinator {
namespace {

constexpr std::string_view kExportHeader = "skep state ";
constexpr std::string_view kChecksumPrefix = "sha256 ";
constexpr std::array<std::string_view, 3> kExportedDirectories{"secrets/", "keys/", "node-keys/"};

Json to_document(const std::map<std::string, std::string>& texts) {
  Json document = Json::object();
  for (const auto& [name, text] : texts) document[name] = text;
  return document;
}

std::map<std::string, std::string> parse_files(const Json& document) {
  std::map<std::string, std::string> texts;
  for (const auto& [name, value] : json_object(document).items()) texts[name] = json_string(value);
  return texts;
}

Json to_document(const Facts& facts) {
  Json list = Json::array();
  for (const FactUpdate& update : facts.to_updates()) {
    const FactRow row = encode_fact(update);
    list.push_back({{"name", row.name}, {"subject", row.subject}, {"value", row.value}});
  }
  return list;
}

Result<FactUpdate> parse_fact_row(const Json& row, std::int64_t format) {
  return decode_fact({.name = json_string(row, "name"),
                      .subject = json_string(row, "subject"),
                      .value = json_string(row, "value")},
                     format);
}

Json to_document(const std::vector<Intent>& intents) {
  Json list = Json::array();
  for (const Intent& intent : intents) {
    const IntentRow row = encode_intent(intent);
    list.push_back({{"id", row.id},
                    {"kind", row.kind},
                    {"node", row.node},
                    {"params", row.params},
                    {"state", row.state},
                    {"opened_at_ms", row.opened_at_ms},
                    {"outcome", row.outcome}});
  }
  return list;
}

Result<Intent> parse_intent_row(const Json& row) {
  return decode_intent({.id = json_int(row, "id"),
                        .kind = json_string(row, "kind"),
                        .node = json_string(row, "node"),
                        .params = json_string(row, "params"),
                        .state = json_string(row, "state"),
                        .opened_at_ms = json_int(row, "opened_at_ms"),
                        .outcome = json_string(row, "outcome")});
}

Result<StateFile> from_document(const Json& document, std::int64_t format) {
  StateFile state{.cluster = json_string(document, "cluster"),
                  .at = Utc(Duration(json_int(document, "at_ms"))),
                  .events = decode_events(json_at(document, "events")),
                  .files = parse_files(json_at(document, "files"))};
  for (const Json& row : json_array(document, "facts")) {
    ASSIGN_OR_RETURN(auto update, parse_fact_row(row, format));
    state.facts.apply({std::move(update)});
  }
  for (const Json& row : json_array(document, "intents")) {
    ASSIGN_OR_RETURN(auto intent, parse_intent_row(row));
    state.intents.push_back(std::move(intent));
  }
  for (const auto& [path, text] : state.files) {
    if (!is_exportable_path(path)) {
      return Error{Code::Invalid, "the export contains a forbidden path: " + path};
    }
  }
  if (state.cluster.empty() || !state.facts.has(fact::kClusterId)) {
    return Error{Code::Invalid, "the export does not identify its cluster"};
  }
  return state;
}

/// Removes a non-negative number and `delimiter` from the front of `text`, and returns the number.
std::optional<std::int64_t> consume_number(std::string_view& text, char delimiter) {
  std::int64_t number = 0;
  const auto [at, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc{} || at == text.data() + text.size() || *at != delimiter || number < 0) {
    return std::nullopt;
  }
  text.remove_prefix(static_cast<std::size_t>(at - text.data()) + 1);
  return number;
}

}  // namespace

bool is_exportable_path(std::string_view path) {
  if (path == "applied.yaml" || path == "applied.version") return true;
  std::string_view name = path;
  if (path.starts_with("known_hosts.")) {
    name.remove_prefix(std::string_view("known_hosts.").size());
  } else {
    const auto* directory = std::ranges::find_if(
        kExportedDirectories, [&](std::string_view prefix) { return path.starts_with(prefix); });
    if (directory == kExportedDirectories.end()) return false;
    name.remove_prefix(directory->size());
  }
  return !name.empty() && name.front() != '.' && std::ranges::all_of(name, [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' ||
           c == '_' || c == '.';
  });
}

std::string encode(const StateFile& state) {
  Json document = {{"cluster", state.cluster},
                   {"at_ms", static_cast<std::int64_t>(state.at.time_since_epoch().count())},
                   {"facts", to_document(state.facts)},
                   {"files", to_document(state.files)},
                   {"intents", to_document(state.intents)},
                   {"events", encode_events(state.events)}};
  const std::string json = dump_json(document);
  std::string text = std::string(kExportHeader) + std::to_string(kLedgerFormat) + " " +
                     std::to_string(json.size()) + "\n" + json + "\n";
  return text + std::string(kChecksumPrefix) + sha256(text) + "\n";
}

Result<StateFile> decode_state(std::string_view text) {
  if (text.size() > kMaxStateExportSize.count)
    return Error{Code::Invalid, "the file is too large to be a state export"};
  std::string_view rest = text;
  const auto not_an_export =
      Error{Code::Invalid, "the file was not created by `skep state export`"};
  if (!rest.starts_with(kExportHeader)) return not_an_export;
  rest.remove_prefix(kExportHeader.size());
  const auto version = consume_number(rest, ' ');
  if (!version) return not_an_export;
  RETURN_IF_ERROR(check_ledger_format(*version));
  const auto length = consume_number(rest, '\n');
  if (!length) return not_an_export;
  const auto size = static_cast<std::size_t>(*length);
  // The checksum line and two newlines.
  const std::size_t trailer_size = kChecksumPrefix.size() + sha256("").size() + 2;
  if (size > text.size() || rest.size() < size + trailer_size) {
    return Error{Code::Corrupt, "the export is truncated after " + std::to_string(text.size()) +
                                    " bytes. Use another copy"};
  }
  const std::string_view json = rest.substr(0, size);
  const std::string_view checksummed = text.substr(0, text.size() - rest.size() + size + 1);
  if (rest.substr(size) != "\n" + std::string(kChecksumPrefix) + sha256(checksummed) + "\n") {
    return Error{Code::Corrupt,
                 "the export's checksum does not match its content. Use another copy"};
  }
  ASSIGN_OR_RETURN(auto document, parse_json(json));
  return from_document(document, *version);
}

}  // namespace skep::coordinator
