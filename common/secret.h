// A string, such as a password or key, that cannot be printed or formatted by accident.

#pragma once

#include <string>
#include <utility>

namespace skep {

class Secret {
 public:
  Secret() = default;
  explicit Secret(std::string text) : text_(std::move(text)) {}

  /// Returns the plain text. Use it only for a protected destination, such as a file with mode 0600
  /// or an encrypted connection.
  const std::string& reveal() const { return text_; }
  bool empty() const { return text_.empty(); }
  bool operator==(const Secret&) const = default;

 private:
  std::string text_;
};

}  // namespace skep
