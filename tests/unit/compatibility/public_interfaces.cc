// skep.yaml and the JSON output are listed from their schemas. Other tests compare those with the
// code.

#include <fmt/format.h>

#include <filesystem>
#include <nlohmann/json.hpp>

#include "common/strings.h"
#include "coordinator/api/http/metrics.h"
#include "coordinator/cli/parser/command_table.h"
#include "coordinator/render/errors.h"
#include "tests/support/golden.h"
#include "tests/support/sample_cluster.h"
#include "tests/unit/compatibility/interfaces.h"

namespace skep::compatibility {
namespace {

const std::filesystem::path kSchemas = SOURCE_ROOT "/packaging/schema";
constexpr const char* kConfigSchema = "skep.yaml.json";

void list_command(Listing& listing, const std::string& path, const CLI::App& app) {
  std::set<std::string>& words = listing[path];
  int position = 0;
  for (const CLI::Option* option : app.get_options()) {
    if (option == app.get_help_ptr()) continue;
    const char* value = option->get_expected_min() > 0 ? "=" : "";
    for (const std::string& name : option->get_snames()) words.insert("-" + name + value);
    for (const std::string& name : option->get_lnames()) words.insert("--" + name + value);
    if (option->get_positional()) words.insert(fmt::format("${}", ++position));
  }
  for (const CLI::App* command : app.get_subcommands(nullptr))
    list_command(listing, path + "." + command->get_name(), *command);
}

std::set<std::string> schema_types(const Json& schema) {
  const Json type = schema.value("type", Json(schema.contains("enum") ? "enum" : "any"));
  return type.is_array() ? type.get<std::set<std::string>>() : std::set{json_string(type)};
}

/// Returns the schemas within `schema` by key: "[]" for list items, "*" for the values of a map.
Json schema_members(const Json& schema) {
  Json members = schema.value("properties", Json::object());
  if (schema.contains("items")) members["[]"] = schema["items"];
  if (json_at(schema, "additionalProperties").is_object())
    members["*"] = schema["additionalProperties"];
  return members;
}

/// Each accepted type is a word of its own, because a key may come to accept more.
void list_input(Listing& listing, const std::string& path, const Json& schema, const Json& root) {
  for (const Json& value : json_array(schema, "enum")) listing[path].insert(to_word(value));
  Json members = schema_members(schema);
  for (auto& [key, member] : members.items()) {
    while (member.contains("$ref")) {
      const Json& shared = root.at(Json::json_pointer(json_string(member, "$ref").substr(1)));
      member.erase("$ref");
      member.insert(shared.begin(), shared.end());
    }
    for (const std::string& type : schema_types(member)) listing[path].insert(key + ":" + type);
    // The bundled images follow their upstream releases.
    if (member.contains("default") && !key.ends_with("image"))
      listing[path].insert(key + "=" + to_word(member["default"]));
    list_input(listing, path + "." + key, member, root);
  }
}

/// Returns the type as one word, because a field must not gain a type or become optional.
std::string list_document(Listing& listing, const std::string& path, const Json& schema) {
  if (schema.contains("const")) return to_word(schema["const"]);
  if (schema.contains("$ref")) return "#" + split(json_string(schema, "$ref"), '/').back();
  for (const Json& value : json_array(schema, "enum")) listing[path].insert(to_word(value));
  std::string type = fmt::format("{}", fmt::join(schema_types(schema), "|"));
  if (schema.contains("items"))
    return type + "[" + list_document(listing, path, schema["items"]) + "]";
  const Json members = schema_members(schema);
  for (const auto& [key, member] : members.items()) {
    const char* separator = contains(json_strings(schema, "required"), key) ? ":" : "?:";
    listing[path].insert(key + separator + list_document(listing, path + "." + key, member));
  }
  return type;
}

/// Lists each metric with its type and the names of its labels.
void list_exposition(Listing& listing, const std::string& text) {
  for (const std::string& line : split_lines(text)) {
    const std::vector<std::string> words = split_fields(line);
    if (line.starts_with("# TYPE")) listing[words.at(2)].insert(words.at(3));
    if (!line.starts_with("skep_")) continue;
    const std::size_t brace = line.find('{');
    std::set<std::string> labels;
    for (const std::string& pair : split(line.substr(brace + 1), ','))
      labels.insert(pair.substr(0, pair.find('=')));
    listing[line.substr(0, brace)].insert(fmt::format("{{{}}}", fmt::join(labels, ",")));
  }
}

}  // namespace

Listing list_commands() {
  coordinator::Invocation invocation;
  std::optional<coordinator::CommandOptions> selected;
  CLI::App app;
  define_commands(app, invocation, selected);
  Listing listing;
  list_command(listing, "skep", app);
  return listing;
}

Listing list_config() {
  const Json schema = Json::parse(golden::read(kSchemas / kConfigSchema));
  Listing listing;
  list_input(listing, "$", schema, schema);
  return listing;
}

Listing list_output() {
  Listing listing;
  for (const auto& entry : std::filesystem::directory_iterator(kSchemas)) {
    const std::filesystem::path& file = entry.path();
    if (file.extension() != ".json" || file.filename() == kConfigSchema) continue;
    if (file.stem() == "console" || file.stem() == "timeline") continue;  // The console's own.
    const Json schema = Json::parse(golden::read(file));
    list_document(listing, file.stem(), schema);
    for (const auto& [name, shared] : json_object(schema, "$defs").items())
      listing["#"].insert(name + ":" + list_document(listing, "#" + name, shared));
  }
  return listing;
}

Listing list_codes() {
  Listing listing;
  for (const ReasonCode code : all_reasons()) listing["reason"].emplace(to_string(code));
  using enum coordinator::Exit;
  listing["exit"] = {NUMBERED(Success), NUMBERED(InternalError), NUMBERED(Usage),
                     NUMBERED(Refused), NUMBERED(Failed),        NUMBERED(Interrupted),
                     NUMBERED(Locked),  NUMBERED(Credentials),   NUMBERED(CheckFailed)};
  return listing;
}

Listing list_metrics() {
  Listing listing;
  list_exposition(listing, golden::read(SOURCE_ROOT "/tests/unit/golden/metrics.txt"));
  list_exposition(listing, render_metrics(coordinator::sample::restarting(), {}, Utc{}));
  using enum coordinator::Severity;
  listing["health"] = {NUMBERED(Ok), NUMBERED(Info), NUMBERED(Warning), NUMBERED(Critical)};
  return listing;
}

}  // namespace skep::compatibility
