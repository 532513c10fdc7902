#include "coordinator/config/tree.h"

#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <cstddef>
#include <exception>
#include <optional>
#include <sstream>
#include <utility>

#include "coordinator/config/limits.h"

namespace skep::coordinator::config {
namespace {

constexpr std::size_t kMaxDepth = 16;
constexpr std::size_t kMaxValues = 16'384;

Location to_location(const YAML::Mark& mark) {
  return mark.is_null() ? Location{} : Location{.line = mark.line + 1, .column = mark.column + 1};
}

/// Returns the location of the first tab in the indentation of `line`, if there is one.
std::optional<Location> tab_in_indentation(std::string_view text, int line) {
  for (int passed = 1; passed < line && !text.empty(); ++passed) {
    text.remove_prefix(std::min(text.find('\n'), text.size() - 1) + 1);
  }
  const auto tab = text.find('\t');
  if (tab == std::string_view::npos || text.find_first_not_of(" \t") < tab) return std::nullopt;
  return Location{.line = line, .column = static_cast<int>(tab) + 1};
}

/// Thrown by TreeBuilder to stop the parser, and caught in parse_tree().
struct ParseAborted : std::exception {};

/// Builds the tree from the parser's events.
class TreeBuilder : public YAML::EventHandler {
 public:
  explicit TreeBuilder(ParsedTree& parsed) : parsed_(parsed) {}

  void OnDocumentStart(const YAML::Mark&) override {}
  void OnDocumentEnd() override {}
  void OnNull(const YAML::Mark& mark, YAML::anchor_t) override {
    add_leaf(mark, Tree::Kind::Null, "");
  }
  void OnScalar(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t,
                const std::string& value) override {
    const bool plain = tag != "!";
    const bool is_null = plain && (value.empty() || value == "~" || value == "null");
    add_leaf(mark, is_null ? Tree::Kind::Null : Tree::Kind::Scalar, value);
  }
  void OnAlias(const YAML::Mark& mark, YAML::anchor_t) override {
    parsed_.errors.push_back(
        {to_location(mark), "YAML aliases (*name) are not supported; repeat the value instead"});
    add_leaf(mark, Tree::Kind::Null, "");
  }
  void OnSequenceStart(const YAML::Mark& mark, const std::string&, YAML::anchor_t,
                       YAML::EmitterStyle::value) override {
    open(mark, Tree::Kind::List);
  }
  void OnSequenceEnd() override { close(); }
  void OnMapStart(const YAML::Mark& mark, const std::string&, YAML::anchor_t,
                  YAML::EmitterStyle::value) override {
    open(mark, Tree::Kind::Map);
  }
  void OnMapEnd() override { close(); }

 private:
  struct OpenCollection {
    Tree tree;
    bool has_key = false;
    Entry entry;  // Its key has been read if `has_key` is set.
  };

  [[noreturn]] void abort_parse(Location location, std::string message) {
    parsed_.errors.push_back({location, std::move(message)});
    throw ParseAborted{};
  }
  void add_leaf(const YAML::Mark& mark, Tree::Kind kind, const std::string& text) {
    add(Tree{.kind = kind, .location = to_location(mark), .text = text});
  }
  void open(const YAML::Mark& mark, Tree::Kind kind) {
    if (open_.size() >= kMaxDepth)
      abort_parse(to_location(mark), "lists and maps are nested too deeply");
    open_.push_back(OpenCollection{.tree = Tree{.kind = kind, .location = to_location(mark)}});
  }
  void close() {
    Tree finished = std::move(open_.back().tree);
    open_.pop_back();
    add(std::move(finished));
  }
  void add(Tree value) {
    if (++value_count_ > kMaxValues)
      abort_parse(value.location, "the file contains too many values");
    if (open_.empty()) {
      parsed_.tree = std::move(value);
      return;
    }
    OpenCollection& top = open_.back();
    if (top.tree.kind == Tree::Kind::List) {
      top.tree.items.push_back(std::move(value));
    } else if (!top.has_key) {
      if (value.kind == Tree::Kind::List || value.kind == Tree::Kind::Map) {
        parsed_.errors.push_back({value.location, "a key cannot be a list or a map"});
      }
      top.entry = Entry{.location = value.location, .key = std::move(value.text)};
      top.has_key = true;
    } else {
      top.entry.value = std::move(value);
      top.tree.entries.push_back(std::move(top.entry));
      top.has_key = false;
    }
  }

  ParsedTree& parsed_;
  std::vector<OpenCollection> open_;
  std::size_t value_count_ = 0;
};

}  // namespace

ParsedTree parse_tree(std::string_view text) {
  ParsedTree parsed;
  if (text.size() > kMaxConfigSize.count) {
    parsed.errors.push_back(
        {Location{}, "the file is larger than " + format_bytes(kMaxConfigSize)});
    return parsed;
  }
  if (text.find('\0') != std::string_view::npos) {
    parsed.errors.push_back({Location{}, "not a text file (it contains a NUL byte)"});
    return parsed;
  }
  try {
    std::istringstream stream{std::string(text)};
    YAML::Parser parser(stream);
    TreeBuilder builder(parsed);
    parser.HandleNextDocument(builder);
    ParsedTree second;
    TreeBuilder rest(second);
    if (parser.HandleNextDocument(rest) && !second.tree.empty()) {
      parsed.errors.push_back(
          {second.tree.location, "found a second YAML document; use one file for each cluster"});
    }
  } catch (const ParseAborted&) {  // The error is already recorded.
  } catch (const YAML::Exception& error) {
    // yaml-cpp's message for a tab depends on the context, so detect that common mistake here.
    const Location location = to_location(error.mark);
    const auto tab = tab_in_indentation(text, location.line);
    if (tab)
      parsed.errors.push_back({*tab, "YAML does not allow tabs for indentation; use spaces"});
    if (!tab) parsed.errors.push_back({location, "invalid YAML: " + error.msg});
  } catch (const std::exception& error) {
    parsed.errors.push_back({Location{}, std::string("invalid YAML: ") + error.what()});
  }
  return parsed;
}

}  // namespace skep::coordinator::config
