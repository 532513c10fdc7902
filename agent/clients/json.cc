#include "agent/clients/json.h"

#include <simdjson.h>

#include <algorithm>
#include <bit>
#include <type_traits>

#include "agent/effects/results.h"

namespace skep::agent {
namespace {

namespace dom = simdjson::dom;

// Real documents are nested at most six levels deep.
constexpr std::size_t kMaxDepth = 64;
// simdjson's minimum document capacity.
constexpr std::size_t kMinCapacity = 32;

using Handle = std::array<std::size_t, 2>;
static_assert(sizeof(dom::element) == sizeof(Handle) && std::is_trivially_copyable_v<dom::element>);

}  // namespace

struct JsonDocument::Parser {
  dom::parser parser;
};

JsonDocument::JsonDocument(std::string_view text) : parser_(std::make_unique<Parser>()) {
  dom::parser& parser = parser_->parser;
  const std::size_t length = std::max(text.size(), kMinCapacity);
  dom::element root;
  const bool is_json = parser.allocate(length, kMaxDepth) == simdjson::SUCCESS &&
                       parser.parse(text.data(), text.size()).get(root) == simdjson::SUCCESS;
  if (is_json) root_.handle_ = std::bit_cast<Handle>(root);
}

JsonDocument::~JsonDocument() = default;

template <typename T>
std::optional<T> JsonView::as() const {
  if (!exists()) return std::nullopt;
  T value{};
  const bool matches = std::bit_cast<dom::element>(handle_).get(value) == simdjson::SUCCESS;
  return matches ? std::optional(value) : std::nullopt;
}

JsonView JsonView::operator[](std::string_view key) const {
  JsonView found;
  dom::element value;
  const auto object = as<dom::object>();
  if (object && object->at_key(key).get(value) == simdjson::SUCCESS) {
    found.handle_ = std::bit_cast<Handle>(value);
  }
  return found;
}

std::vector<JsonView> JsonView::elements() const {
  std::vector<JsonView> all;
  if (const auto array = as<dom::array>()) {
    for (const dom::element element : *array)
      all.emplace_back().handle_ = std::bit_cast<Handle>(element);
  }
  return all;
}

std::vector<std::pair<std::string_view, JsonView>> JsonView::members() const {
  std::vector<std::pair<std::string_view, JsonView>> all;
  if (const auto object = as<dom::object>()) {
    for (const auto [key, value] : *object) {
      all.emplace_back(key, JsonView{}).second.handle_ = std::bit_cast<Handle>(value);
    }
  }
  return all;
}

std::string JsonView::text() const {
  return std::string(as<std::string_view>().value_or(""));
}
std::optional<bool> JsonView::flag() const {
  return as<bool>();
}
std::optional<std::int64_t> JsonView::number() const {
  return as<std::int64_t>();
}
bool JsonView::is_object() const {
  return as<dom::object>().has_value();
}
bool JsonView::is_array() const {
  return as<dom::array>().has_value();
}
bool JsonView::is_text() const {
  return as<std::string_view>().has_value();
}

JsonDocument parse_json_body(const EffectResult& result) {
  const auto body = http_body(result);
  return JsonDocument(body ? body->value_or("") : "");
}

}  // namespace skep::agent
