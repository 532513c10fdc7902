// A lenient, read-only view of JSON. A value that is missing or has the wrong type reads as empty,
// so lookups can be chained without checks: `root["State"]["Status"].text()`.

#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "agent/effects/effect.h"

namespace skep::agent {

/// Refers to a value in a JsonDocument. The document must outlive it.
class JsonView {
 public:
  /// Looks up a key in an object.
  JsonView operator[](std::string_view key) const;
  /// Returns an array's elements in order.
  std::vector<JsonView> elements() const;
  /// Returns an object's members in document order.
  std::vector<std::pair<std::string_view, JsonView>> members() const;

  /// These return "" or nullopt if the value is missing or has another type.
  std::string text() const;
  std::optional<bool> flag() const;
  std::optional<std::int64_t> number() const;

  bool exists() const { return handle_[0] != 0; }
  bool is_object() const;
  bool is_array() const;
  bool is_text() const;

 private:
  friend class JsonDocument;
  template <typename T>
  std::optional<T> as() const;

  std::array<std::size_t, 2> handle_{};  // An opaque simdjson element. Zero for a missing value.
};

/// Owns a parsed document. The root is empty if the text is invalid or nested over 64 levels deep.
class JsonDocument {
 public:
  explicit JsonDocument(std::string_view text);
  ~JsonDocument();
  JsonDocument(const JsonDocument&) = delete;
  JsonDocument& operator=(const JsonDocument&) = delete;

  bool is_json() const { return root_.exists(); }
  JsonView root() const { return root_; }

 private:
  struct Parser;
  std::unique_ptr<Parser> parser_;
  JsonView root_;
};

/// Parses the body of a 2xx response. The document is empty if the request failed, as it does while
/// Consul or the swarm has no leader.
JsonDocument parse_json_body(const EffectResult& result);

}  // namespace skep::agent
