// Tree: a YAML document as it stands in the file, every piece with its line and column.

#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace skep::coordinator::config {

struct Location {
  int line = 1;
  int column = 1;
};

struct Entry;

struct Tree {
  enum class Kind : std::uint8_t { Null, Scalar, List, Map };
  Kind kind = Kind::Null;
  Location location;
  std::string text;            // of a Scalar
  std::vector<Tree> items;     // of a List
  std::vector<Entry> entries;  // of a Map, in the order of the file; a key may stand twice

  bool empty() const { return kind == Kind::Null; }
};

struct Entry {
  Location location;  // of the key
  std::string key;
  Tree value;
};

struct SyntaxError {
  Location location;
  std::string message;
};

struct ParsedTree {
  Tree tree;
  std::vector<SyntaxError> errors;  // of the syntax; the tree is what was read before
};

/// Never fails and never throws; keeps to kConfigMax, kConfigDepth and kConfigPieces.
ParsedTree parse_tree(std::string_view text);

}  // namespace skep::coordinator::config
