// What decides where a quotation or a comment ends. Source: MariaDB manual, "SQL Language
// Structure", "Comment Syntax" and "SQL_MODE".

#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace skep::coordinator::dump {

/// The server that will run the statements.
struct Server {
  int version = 110'800;   // As in executable comments: 11.8.0.
  std::string sql_mode{};  // That of a new session.
};

inline bool is_space(char c) {
  return c == ' ' || (c >= '\t' && c <= '\r');
}

bool starts_line_comment(std::string_view text);

/// The rules by which a session reads SQL text.
struct Dialect {
  /// The character sets in which the second byte of a character can look like \ or `.
  enum class Encoding : std::uint8_t { Other, Big5, Gbk, ShiftJis };

  int version = Server().version;
  bool backslash_escapes = true;
  bool ansi_quotes = false;  // "a" is a name.
  bool brackets = false;     // [a] is a name.
  Encoding encoding = Encoding::Other;

  /// Takes the values of sql_mode and character_set_client.
  static Dialect of(int version, std::string_view sql_mode, std::string_view character_set);
  bool operator==(const Dialect&) const = default;

  bool is_quote(char c) const {
    return c == '\'' || c == '"' || c == '`' || (brackets && c == '[');
  }
  bool quotes_name(char quote) const { return quote != '\'' && (quote != '"' || ansi_quotes); }
  bool has_escapes(char quote) const { return backslash_escapes && !quotes_name(quote); }

  /// Returns 2 if `text` starts with a two-byte character of `encoding`, or else 1.
  std::size_t character_length(std::string_view text) const;

  /// Returns the offset of the mark that closes `quote`, or npos. `text` starts after `quote`.
  std::size_t find_closing_quote(std::string_view text, char quote) const;

  /// Returns the length of a prefix such as "/*!40101" if the server executes that comment, or 0.
  std::size_t executable_comment_prefix(std::string_view text) const;
};

/// Finds the end of a comment that is not executed. The comment may arrive line by line.
class OpenComment {
 public:
  /// `text` starts with "/*". A comment for another version can contain one level of comments.
  explicit OpenComment(std::string_view text)
      : nests_(text.starts_with("/*!") || text.starts_with("/*M!")) {}

  /// Takes what follows "/*" or the previous call. Returns the offset after the end, or npos.
  std::size_t find_end(std::string_view text);

 private:
  bool nests_;
  bool nested_ = false;
};

}  // namespace skep::coordinator::dump
