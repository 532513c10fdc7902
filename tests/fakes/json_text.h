// A streaming JSON writer for the fakes' responses. It builds no document tree, because a
// simulation run makes thousands of requests.

#pragma once

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>
#include <utility>

namespace skep::fakes {

/// Each method takes the value's key, which is not escaped. It is empty in a list and at the root.
class JsonText {
 public:
  JsonText& object(std::string_view key = {}) { return open(key, '{', '}'); }
  JsonText& list(std::string_view key = {}) { return open(key, '[', ']'); }
  /// Closes the innermost object or list.
  JsonText& end() {
    *extend(1) = closers_.back();
    closers_.pop_back();
    first_ = false;
    return *this;
  }

  JsonText& text(std::string_view key, std::string_view value) {
    raw(key, "\"");
    char* at = extend(2 * value.size() + 1);
    for (const char byte : value) {
      if (byte == '"' || byte == '\\' || byte == '\n') *at++ = '\\';
      *at++ = byte == '\n' ? 'n' : byte;
    }
    *at++ = '"';
    used_ = static_cast<std::size_t>(at - out_.data());
    return *this;
  }
  JsonText& flag(std::string_view key, bool value) { return raw(key, value ? "true" : "false"); }
  JsonText& raw(std::string_view key, std::string_view json) {
    if (!std::exchange(first_, false)) *extend(1) = ',';
    if (!key.empty()) {
      *extend(1) = '"';
      key.copy(extend(key.size()), key.size());
      std::copy_n("\":", 2, extend(2));
    }
    json.copy(extend(json.size()), json.size());
    return *this;
  }

  /// Closes all open objects and lists and returns the text.
  std::string done() {
    while (!closers_.empty()) end();
    out_.resize(used_);
    return std::move(out_);
  }

 private:
  JsonText& open(std::string_view key, char opener, char closer) {
    raw(key, {&opener, 1});
    closers_ += closer;
    first_ = true;
    return *this;
  }
  char* extend(std::size_t size) {
    used_ += size;
    if (used_ > out_.size()) out_.resize(2 * used_);
    return out_.data() + used_ - size;
  }

  std::string out_ = std::string(512, ' ');
  std::size_t used_ = 0;
  std::string closers_;
  bool first_ = true;
};

}  // namespace skep::fakes
