// The JSON output of commands and alerts, and its schemas.
//
// Each object is described once, by a field table: a function that lists its keys and values.
//
//   void backup_fields(Fields& f, const Backup& backup) {
//     f("size_bytes", backup.size, "Before compression.");
//     f.nested("phases", backup.phases, phase_fields);
//   }
//
// render_json() runs a table on real values. A unit test runs it on default values to generate the
// files in packaging/schema, so a table may skip rows only through Fields::when().

#pragma once

#include <concepts>
#include <nlohmann/json.hpp>
#include <optional>
#include <ranges>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "common/ids.h"
#include "common/json.h"
#include "common/result.h"
#include "common/time.h"
#include "common/units.h"
#include "protocol/encoding/enum_names.h"

namespace skep::coordinator {

/// A string that is always one of `names`.
struct Choice {
  std::string_view value;
  std::vector<std::string_view> names;
};

/// A value that never varies.
struct Constant {
  Json value;
};

/// A value whose schema is the definition `name` in common.json.
template <typename T>
struct Shared {
  const char* name;
  T value;
  const char* description = "";
};

template <typename T>
Shared(const char*, T, const char* = "") -> Shared<T>;

/// Collects the rows of a table into a JSON object, or into the schema of that object.
///
/// A Duration is in seconds, a Utc in RFC 3339, and an enum is its name. An empty optional or a
/// null pointer is null. Vectors and sets are arrays, maps are objects, and a Json is any object.
class Fields {
 public:
  /// With `definitions`, builds the schema and puts its shared parts there.
  explicit Fields(Json* definitions = nullptr) : definitions_(definitions) {}

  template <typename T>
  void operator()(const char* key, const T& value, const char* description = "") {
    add(key, convert(value, [&](const auto& item) { return scalar(item); }), description);
  }

  /// Adds the object that `table` makes of `value`, or of each value in it.
  template <typename T, typename Table>
  void nested(const char* key, const T& value, const Table& table, const char* description = "") {
    const auto object = [&](const auto& item) {
      Fields inner(definitions_);
      table(inner, item);
      return std::move(inner).finish();
    };
    add(key, convert(value, object), description);
  }

  /// Calls `rows`, which adds keys that only some documents have, if `present`.
  void when(bool present, const std::invocable auto& rows) {
    ++conditions_;
    if (present || definitions_ != nullptr) rows();
    --conditions_;
  }

  /// Adds a key that is either true or absent.
  void flag(const char* key, bool present, const char* description = "");
  /// Adds "cause", "evidence" and "fix".
  void explain(const Explanation& explanation);
  /// Adds the keys that every document has: the schema version, the command, the cluster and the
  /// time.
  void envelope(std::string_view command, std::string_view cluster, Utc at);

  enum class Nullable : bool { No, Yes };
  /// Makes this object's schema the definition `name` in common.json.
  void share(const char* name, Nullable nullable = Nullable::No, const char* description = "");

  Json finish() &&;

 private:
  template <typename T, typename Leaf>
  Json convert(const T& value, const Leaf& leaf) const {
    const bool schema = definitions_ != nullptr;
    // NOLINTNEXTLINE(bugprone-branch-clone): these come first, because they are ranges too.
    if constexpr (std::convertible_to<T, std::string_view> || std::same_as<T, Json>) {
      return leaf(value);
    } else if constexpr (requires { *value; }) {
      if (schema) return or_null(convert(std::remove_cvref_t<decltype(*value)>{}, leaf));
      return value ? convert(*value, leaf) : Json();
    } else if constexpr (requires { typename T::mapped_type; }) {
      if (schema) return container("object", convert(typename T::mapped_type{}, leaf));
      Json object = Json::object();
      for (const auto& [key, item] : value) object[json_string(scalar(key))] = convert(item, leaf);
      return object;
    } else if constexpr (std::ranges::range<T>) {
      if (schema) return container("array", convert(typename T::value_type{}, leaf));
      Json array = Json::array();
      for (const auto& item : value) array.push_back(convert(item, leaf));
      return array;
    } else {
      return leaf(value);
    }
  }

  template <typename T>
  Json scalar(const T& value) const {
    if constexpr (std::same_as<T, bool>) {
      return typed(value, "boolean");
    } else if constexpr (std::is_arithmetic_v<T>) {
      return typed(value, std::integral<T> ? "integer" : "number");
    } else if constexpr (std::same_as<T, Json>) {
      return typed(value, "object");
    } else if constexpr (std::convertible_to<T, std::string_view>) {
      return typed(std::string_view(value), "string");
    } else if constexpr (protocol::NamedEnum<T>) {
      const auto& names = protocol::kEnumNames<T>;
      return simple(Choice{protocol::to_string(value), {names.begin(), names.end()}});
    } else if constexpr (requires { value.description; }) {
      return define(value.name, scalar(value.value), value.description);
    } else {
      return simple(value);
    }
  }

  Json simple(const NodeId& value) const;
  Json simple(Bytes value) const;
  Json simple(Duration value) const;
  Json simple(Utc value) const;
  Json simple(ReasonCode value) const;
  Json simple(const Choice& choice) const;
  Json simple(const Constant& constant) const;

  /// Each returns `value`, or its schema.
  Json typed(Json value, const char* type) const;
  Json define(const char* name, Json value, const char* description) const;

  Json or_null(Json schema) const;
  static Json container(std::string_view type, Json element);
  void add(const char* key, Json value, const char* description);

  Json* definitions_;
  Json members_ = Json::object();
  std::vector<std::string> required_;
  int conditions_ = 0;  // The depth of when().
  std::optional<Shared<Nullable>> shared_;
};

template <typename... Parameters>
using FieldTable = void (*)(Fields&, Parameters...);

/// Returns the object that `table` makes of `arguments`.
template <typename... Parameters>
Json render_json(FieldTable<Parameters...> table, std::type_identity_t<Parameters>... arguments) {
  Fields fields;
  table(fields, arguments...);
  return std::move(fields).finish();
}

/// Returns `members`, which must be an object, with the keys of Fields::envelope() added.
Json json_envelope(std::string_view command, std::string_view cluster, Utc at, Json members);

/// Returns the node's name in skep.yaml, or nullopt if `machine` is empty.
std::optional<NodeId> configured_name_if_any(const NodeId& machine);

/// Converts to seconds, the unit of every key that ends in "_s".
double to_seconds(Duration duration);

}  // namespace skep::coordinator
