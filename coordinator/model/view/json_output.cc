#include "coordinator/model/view/json_output.h"

#include <utility>

#include "common/check.h"
#include "common/machine_name.h"

namespace skep::coordinator {
namespace {

/// Raise this when a released key is removed or changes its meaning.
constexpr int kSchemaVersion = 1;
constexpr std::string_view kDefinitionPrefix = "common.json#/$defs/";

Json with_description(Json schema, const char* description) {
  if (*description != '\0') schema["description"] = description;
  return schema;
}

}  // namespace

void Fields::flag(const char* key, bool present, const char* description) {
  when(present, [&] { (*this)(key, Constant{true}, description); });
}

void Fields::explain(const Explanation& explanation) {
  (*this)("cause", explanation.cause);
  (*this)("evidence", explanation.evidence);
  (*this)("fix", explanation.fix);
}

void Fields::envelope(std::string_view command, std::string_view cluster, Utc at) {
  (*this)("skep", Constant{kSchemaVersion});
  (*this)("command", command);
  (*this)("cluster", cluster);
  (*this)("at", at);
}

void Fields::share(const char* name, Nullable nullable, const char* description) {
  shared_ = {name, nullable, description};
}

void Fields::add(const char* key, Json value, const char* description) {
  if (definitions_ != nullptr) {
    value = with_description(std::move(value), description);
    if (conditions_ == 0 && !members_.contains(key)) required_.emplace_back(key);
  }
  members_[key] = std::move(value);
}

Json Fields::finish() && {
  if (definitions_ == nullptr) return std::move(members_);
  Json schema{{"type", "object"}, {"properties", members_}, {"additionalProperties", false}};
  schema["required"] = required_;
  if (!shared_) return schema;
  if (shared_->value == Nullable::Yes) schema = or_null(std::move(schema));
  return define(shared_->name, std::move(schema), shared_->description);
}

Json Fields::simple(const NodeId& value) const {
  return scalar(value.value);
}

Json Fields::simple(Bytes value) const {
  return scalar(value.count);
}

Json Fields::simple(Duration value) const {
  return scalar(to_seconds(value));
}

Json Fields::simple(Utc value) const {
  return scalar(format_rfc3339(value));
}

Json Fields::simple(ReasonCode value) const {
  if (definitions_ == nullptr) return to_string(value);
  return define("reason", {{"type", "string"}, {"pattern", "^[A-Z][A-Za-z0-9]*$"}},
                "A stable code from common/reasons, or \"None\". Match on this, not on messages. "
                "Later versions may add codes.");
}

Json Fields::simple(const Choice& choice) const {
  return definitions_ == nullptr ? Json(choice.value) : Json{{"enum", choice.names}};
}

Json Fields::simple(const Constant& constant) const {
  return definitions_ == nullptr ? constant.value : Json{{"const", constant.value}};
}

Json Fields::typed(Json value, const char* type) const {
  return definitions_ == nullptr ? std::move(value) : Json{{"type", type}};
}

Json Fields::define(const char* name, Json value, const char* description) const {
  if (definitions_ == nullptr) return value;
  (*definitions_)[name] = with_description(std::move(value), description);
  return {{"$ref", std::string(kDefinitionPrefix) + name}};
}

Json Fields::or_null(Json schema) const {
  if (const std::string reference = json_string(schema, "$ref"); !reference.empty()) {
    const Json& shared = json_at(*definitions_, reference.substr(kDefinitionPrefix.size()));
    CHECK(json_at(shared, "type").is_array(), "this shared definition must be nullable");
  } else if (schema.contains("enum")) {
    schema["enum"].push_back(nullptr);
  } else {
    schema["type"] = Json::array({schema["type"], "null"});
  }
  return schema;
}

Json Fields::container(std::string_view type, Json element) {
  return {{"type", type}, {type == "array" ? "items" : "additionalProperties", std::move(element)}};
}

Json json_envelope(std::string_view command, std::string_view cluster, Utc at, Json members) {
  CHECK(members.is_object(), "a JSON document must be an object");
  Fields fields;
  fields.envelope(command, cluster, at);
  members.update(std::move(fields).finish());
  return members;
}

std::optional<NodeId> configured_name_if_any(const NodeId& machine) {
  return machine.empty() ? std::nullopt : std::optional(configured_name(machine));
}

double to_seconds(Duration duration) {
  return std::chrono::duration<double>(duration).count();
}

}  // namespace skep::coordinator
