#include "coordinator/cli/render/document.h"

#include <nlohmann/json.hpp>

namespace skep::coordinator {
namespace {

using Json = nlohmann::ordered_json;

/// Raised when a field changes its meaning or goes.
constexpr int kSchemaVersion = 1;
constexpr std::size_t kDepthMax = 64;

Json to_library(const Document& document) {
  return std::visit(
      [](const auto& value) -> Json {
        using Kind = std::decay_t<decltype(value)>;
        if constexpr (std::is_same_v<Kind, std::monostate>) {
          return nullptr;
        } else if constexpr (std::is_same_v<Kind, Document::List>) {
          Json list = Json::array();
          for (const Document& item : value) list.push_back(to_library(item));
          return list;
        } else if constexpr (std::is_same_v<Kind, Document::Members>) {
          Json object = Json::object();
          for (const auto& [key, member] : value) object[key] = to_library(member);
          return object;
        } else {
          return value;
        }
      },
      document.value());
}

/// Builds a Document from what the library reads, value by value.
class Reader {
 public:
  Document whole;
  std::string fault;  // why it came to no end

  bool null() { return take({}); }
  bool boolean(bool value) { return take(value); }
  bool number_integer(std::int64_t value) { return take(value); }
  bool number_unsigned(std::uint64_t value) { return take(value); }
  bool number_float(double value, const std::string& /*as_written*/) { return take(value); }
  bool string(std::string& value) { return take(std::move(value)); }
  bool binary(Json::binary_t& /*value*/) { return false; }
  bool start_object(std::size_t /*size*/) { return open(Document::object()); }
  bool start_array(std::size_t /*size*/) { return open(Document::list()); }
  bool end_object() { return close(); }
  bool end_array() { return close(); }
  bool key(std::string& name) {
    open_.back().key = std::move(name);
    return true;
  }
  bool parse_error(std::size_t /*at*/, const std::string& /*token*/,
                   const Json::exception& problem) {
    fault = std::string("not JSON: ") + problem.what();
    return false;
  }

 private:
  struct Open {
    Document document;
    std::string key;  // of the member that comes next
  };

  bool shallow() {
    if (open_.size() <= kDepthMax) return true;
    fault = "JSON nested too deep";
    return false;
  }
  bool open(Document empty) {
    if (!shallow()) return false;
    open_.push_back({.document = std::move(empty), .key = {}});
    return true;
  }
  bool close() {
    Document done = std::move(open_.back().document);
    open_.pop_back();
    return take(std::move(done));
  }
  bool take(Document value) {
    if (!shallow()) return false;
    if (open_.empty()) {
      whole = std::move(value);
    } else if (Open& in = open_.back(); in.document.is_list()) {
      in.document.add(std::move(value));
    } else {
      in.document.set(std::move(in.key), std::move(value));
    }
    return true;
  }

  std::vector<Open> open_;
};

const Document kNull;
const Document::List kNoItems;
const Document::Members kNoMembers;

}  // namespace

Document& Document::set(std::string key, Document value) {
  if (is_null()) value_ = Members{};
  auto& members = std::get<Members>(value_);
  for (auto& [known, member] : members) {
    if (known != key) continue;
    member = std::move(value);
    return *this;
  }
  members.emplace_back(std::move(key), std::move(value));
  return *this;
}

Document& Document::add(Document value) {
  if (is_null()) value_ = List{};
  std::get<List>(value_).push_back(std::move(value));
  return *this;
}

const Document& Document::operator[](std::string_view key) const {
  for (const auto& [known, member] : members()) {
    if (known == key) return member;
  }
  return kNull;
}

std::string Document::text() const {
  const auto* text = std::get_if<std::string>(&value_);
  return text != nullptr ? *text : "";
}

std::int64_t Document::number() const {
  const auto* number = std::get_if<std::int64_t>(&value_);
  return number != nullptr ? *number : 0;
}

double Document::real() const {
  const auto* real = std::get_if<double>(&value_);
  return real != nullptr ? *real : static_cast<double>(number());
}

bool Document::flag() const {
  const auto* flag = std::get_if<bool>(&value_);
  return flag != nullptr && *flag;
}

const Document::List& Document::items() const {
  const auto* list = std::get_if<List>(&value_);
  return list != nullptr ? *list : kNoItems;
}

const Document::Members& Document::members() const {
  const auto* members = std::get_if<Members>(&value_);
  return members != nullptr ? *members : kNoMembers;
}

std::string to_json(const Document& document, int indent) {
  return to_library(document).dump(indent > 0 ? indent : -1, ' ', false,
                                   Json::error_handler_t::replace);
}

Result<Document> from_json(std::string_view text) {
  Reader reader;
  if (Json::sax_parse(text, &reader)) return std::move(reader.whole);
  return Error{Code::Invalid, std::move(reader.fault)};
}

std::vector<std::string> texts(const Document& list) {
  std::vector<std::string> all;
  for (const Document& item : list.items()) all.push_back(item.text());
  return all;
}

Document list_of(const std::vector<std::string>& texts) {
  Document list = Document::list();
  for (const std::string& text : texts) list.add(text);
  return list;
}

Document seconds(Duration duration) {
  return static_cast<double>(duration.count()) / 1000;
}

Document answer(std::string_view command, std::string_view cluster, Utc at) {
  Document document = Document::object();
  document.set("skep", kSchemaVersion).set("command", command);
  document.set("cluster", cluster).set("at", rfc3339(at));
  return document;
}

}  // namespace skep::coordinator
