// The tokens of one SQL statement. Source: MariaDB manual, "SQL Language Structure".

#pragma once

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "coordinator/import/dump/dialect.h"

namespace skep::coordinator::dump {

/// No rule examines more tokens of one statement.
inline constexpr std::size_t kMaxTokens = 2'000'000;

struct Token {
  std::string value;    // Without quotation marks and escapes.
  std::string keyword;  // `value` in upper case. Empty if the token is quoted.
  std::size_t begin = 0;
  std::size_t end = 0;
  int depth = 0;  // The number of enclosing parentheses.
  char quote = 0;
  bool in_comment = false;  // It is part of an executable comment.
};

/// Comments are left out, except for the contents of executable ones.
class Tokens {
 public:
  /// Reads at most `limit` tokens. `text` must outlive this object.
  Tokens(std::string_view text, std::size_t limit, const Dialect& dialect = {});

  const Dialect& dialect() const { return dialect_; }
  std::size_t size() const { return tokens_.size(); }
  /// Returns an empty token for any index that is out of range.
  const Token& operator[](std::size_t index) const;

  /// Returns whether the token is one of the upper-case keywords or symbols.
  bool is(std::size_t index, std::initializer_list<std::string_view> keywords) const;
  /// Return the first index from `start` on that is, or is not, one of `keywords`, or else size().
  std::size_t find(std::size_t start, std::initializer_list<std::string_view> keywords) const;
  std::size_t skip(std::size_t start, std::initializer_list<std::string_view> keywords) const;
  /// Returns the index of the "," or ")" that ends the list item at `start`, or size().
  std::size_t end_of_item(std::size_t start) const;

  /// Replaces the tokens from `first` to `last`, inclusive, in the result of text().
  void replace(std::size_t first, std::size_t last, std::string replacement);
  std::string text() const;
  /// Returns the end of text() from token `first` on, reopening an executable comment if necessary.
  std::string text_from(std::size_t first) const;
  /// Returns a token as it was written.
  std::string_view spelling(std::size_t index) const;

 private:
  std::string text_after(std::size_t offset) const;

  std::string_view text_;
  Dialect dialect_;
  std::vector<Token> tokens_;
  std::map<std::size_t, std::string> replacements_;  // By token index.
};

}  // namespace skep::coordinator::dump
