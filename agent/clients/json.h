// Json: what somebody answered, to be read.  Whatever is missing or of another kind reads as empty,
// so that a reader says what it wants and nothing of what may be wrong.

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

namespace skep::agent {

/// A place in a document, which outlives it.
class Json {
 public:
  /// Of an object: the value of a key.
  Json operator[](std::string_view key) const;
  /// Of an array, in order.
  std::vector<Json> elements() const;
  /// Of an object, as it was written.
  std::vector<std::pair<std::string_view, Json>> members() const;

  std::string text() const;
  /// Nothing: it is of another kind, or missing.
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

  std::array<std::size_t, 2> handle_{};  // as the library remembers it; 0: there is nothing here
};

/// Of what is not JSON as a whole, or nested deeper than anybody nests it, the root is empty.
class JsonDocument {
 public:
  explicit JsonDocument(std::string_view text);
  ~JsonDocument();
  JsonDocument(const JsonDocument&) = delete;
  JsonDocument& operator=(const JsonDocument&) = delete;

  bool is_json() const { return root_.exists(); }
  Json root() const { return root_; }

 private:
  struct Parser;
  std::unique_ptr<Parser> parser_;
  Json root_;
};

}  // namespace skep::agent
