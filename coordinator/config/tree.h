// A parsed YAML document in which every key and value has its source location.

#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace skep::coordinator::config {

/// Lines and columns start at 1.
struct Location {
  int line = 1;
  int column = 1;
};

struct Entry;

struct Tree {
  enum class Kind : std::uint8_t { Null, Scalar, List, Map };
  Kind kind = Kind::Null;
  Location location;
  std::string text;            // For a Scalar.
  std::vector<Tree> items;     // For a List.
  std::vector<Entry> entries;  // For a Map: in file order, including duplicate keys.

  bool empty() const { return kind == Kind::Null; }
};

struct Entry {
  Location location;  // The location of the key.
  std::string key;
  Tree value;
};

struct SyntaxError {
  Location location;
  std::string message;
};

struct ParsedTree {
  Tree tree;
  std::vector<SyntaxError> errors;  // If there are any, `tree` is incomplete.
};

/// Parses one YAML document without throwing. Bad syntax, aliases, and input that is too large or
/// too deeply nested are reported in `errors`.
ParsedTree parse_tree(std::string_view text);

}  // namespace skep::coordinator::config
