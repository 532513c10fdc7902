#include "coordinator/cli/render/diagnosis.h"

#include <array>
#include <nlohmann/json.hpp>
#include <string_view>

#include "common/json.h"
#include "coordinator/cli/render/lists.h"
#include "coordinator/cli/render/status.h"
#include "coordinator/model/event_json.h"
#include "coordinator/model/json_output.h"

namespace skep::coordinator {
namespace {

constexpr std::string_view kInstead = "[secret]";

/// Rooms tell what a member said last: that may be a client's statement, or a row that did not fit.
/// It goes up to the end of its JSON string.
void cut_statements(std::string& json) {
  constexpr std::array<std::string_view, 3> kBefore{"SQL: ", "sql: ", "Query: "};
  for (const std::string_view mark : kBefore) {
    for (auto at = json.find(mark); at != std::string::npos; at = json.find(mark, at)) {
      at += mark.size();
      auto end = at;
      while (end < json.size() && json[end] != '"') end += json[end] == '\\' ? 2U : 1U;
      json.replace(at, end - at, kInstead);
    }
  }
}

}  // namespace

Json diagnosis_document(const Diagnosis& all) {
  Json agents = Json::object();
  for (const auto& [node, lines] : all.agents) agents[node.value] = lines;
  Json document = json_envelope("diagnose", all.cluster, all.at);
  document["version"] = all.version;
  document["agent_version"] = all.agent_version;
  document["missing"] = all.missing;
  document["status"] = all.view ? status_document(*all.view) : Json();
  document["events"] = encode_events(all.events);
  document["agents"] = std::move(agents);
  return document;
}

std::string redacted(std::string json, const std::vector<Secret>& secrets) {
  cut_statements(json);
  for (const Secret& one : secrets) {
    const std::string& word = one.reveal();
    if (word.empty()) continue;
    for (auto at = json.find(word); at != std::string::npos; at = json.find(word, at)) {
      json.replace(at, word.size(), kInstead);
      at += kInstead.size();
    }
  }
  return json;
}

}  // namespace skep::coordinator
