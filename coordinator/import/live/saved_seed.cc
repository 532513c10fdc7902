#include "coordinator/import/live/saved_seed.h"

#include <nlohmann/json.hpp>
#include <utility>

#include "common/base64.h"
#include "common/files.h"
#include "common/json.h"

namespace skep::coordinator::live_import {
namespace {

constexpr Bytes kMaxSavedSeedSize = gib(2);

std::string saved_seed_path(const std::string& state_dir) {
  return state_dir + "/import-seed.json";
}

// JSON holds only UTF-8, but a definition can have any character set, and a hash any bytes.
std::string bytes_at(const Json& value, std::string_view key) {
  return decode_base64(json_string(value, key)).value_or("");
}

Json program_to_json(const dump::CatalogProgram& program) {
  const dump::ProgramSettings& settings = program.settings;
  return {{"statement", encode_base64(program.statement)},
          {"database", settings.database},
          {"sql_mode", settings.sql_mode},
          {"character_set", settings.character_set},
          {"collation", settings.collation},
          {"database_collation", settings.database_collation},
          {"time_zone", settings.time_zone}};
}

dump::CatalogProgram program_from_json(const Json& json) {
  return {bytes_at(json, "statement"),
          {.database = json_string(json, "database"),
           .sql_mode = json_string(json, "sql_mode"),
           .character_set = json_string(json, "character_set"),
           .collation = json_string(json, "collation"),
           .database_collation = json_string(json, "database_collation"),
           .time_zone = json_string(json, "time_zone")}};
}

}  // namespace

Result<void> save_seed(const std::string& state_dir, const SavedSeed& seed) {
  Json document{{"source", seed.source},
                {"state_uuid", seed.state_uuid},
                {"position", seed.position},
                {"databases", seed.catalog.databases},
                {"tables", encode_base64(seed.catalog.tables)},
                {"accounts", encode_base64(seed.catalog.accounts)}};
  for (const auto& program : seed.catalog.programs)
    document["programs"].push_back(program_to_json(program));
  return replace_file(saved_seed_path(state_dir), dump_json(document), 0600);
}

Result<std::optional<SavedSeed>> read_saved_seed(const std::string& state_dir) {
  const std::string path = saved_seed_path(state_dir);
  ASSIGN_OR_RETURN(const auto text, read_file(path, kMaxSavedSeedSize));
  if (!text) return std::optional<SavedSeed>();
  auto document = parse_json(*text);
  if (!document) return std::move(document).error().within(path);
  SavedSeed seed{.source = json_string(*document, "source"),
                 .state_uuid = json_string(*document, "state_uuid"),
                 .position = json_string(*document, "position"),
                 .catalog = {.tables = bytes_at(*document, "tables"),
                             .accounts = bytes_at(*document, "accounts")}};
  for (const auto& [name, collation] : json_object(*document, "databases").items())
    seed.catalog.databases[name] = json_string(collation);
  for (const Json& program : json_array(*document, "programs"))
    seed.catalog.programs.push_back(program_from_json(program));
  return std::optional(std::move(seed));
}

Result<void> forget_seed(const std::string& state_dir) {
  return remove_file(saved_seed_path(state_dir));
}

}  // namespace skep::coordinator::live_import
