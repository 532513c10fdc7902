// Splits SQL text into statements, where the server would.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/result.h"
#include "common/units.h"
#include "coordinator/import/dump/dialect.h"
#include "coordinator/import/dump/variables.h"

namespace skep::coordinator::dump {

/// The highest value of MariaDB's max_allowed_packet.
inline constexpr Bytes kMaxStatementSize = gib(1);

struct Statement {
  std::string text;        // Without its delimiter and without leading comments. May be binary.
  std::uint64_t line = 0;  // Where the text starts, from 1.
  Dialect dialect{};
  bool changes_rows = false;  // It is an INSERT, REPLACE, UPDATE or DELETE. Set by the converter.
};

class Splitter {
 public:
  explicit Splitter(Server server = {}, Bytes max_statement_size = kMaxStatementSize)
      : limit_(max_statement_size), session_(std::move(server)) {}

  /// Takes the next piece of input, and returns the statements that it completes.
  /// Fails with Code::Invalid if a statement is too large, or if its meaning is ambiguous.
  Result<std::vector<Statement>> feed(std::string_view input);

  /// Returns the last statements. Fails with Code::Invalid if the input is truncated: it ends
  /// inside a statement, or has mariadb-dump's header but not its closing comment.
  Result<std::vector<Statement>> finish();

 private:
  void split_line(std::string_view line);
  /// Handles a comment line or a DELIMITER command. Returns false for any other line.
  bool consume_directive(std::string_view line);
  /// Each handles the start of `text`, and returns the number of bytes that it consumed.
  std::size_t consume_code(std::string_view text);
  std::size_t consume_quoted(std::string_view text);
  std::size_t consume_comment(std::string_view text);
  std::size_t consume_comment_mark(std::string_view text);
  std::size_t append(std::string_view text);
  std::size_t append_unless_leading(std::string_view text);
  bool ends_at_semicolon();
  void complete_statement();

  Bytes limit_;
  DialectTracker session_;
  std::string delimiter_ = ";";
  std::string partial_line_;
  std::uint64_t line_ = 0;
  Statement current_;
  std::vector<Statement> complete_;
  char quote_ = 0;  // The open quotation mark, if any.
  std::optional<OpenComment> comment_;
  bool in_executable_comment_ = false;
  bool in_program_ = false;  // The current statement is known to define a stored program.
  std::string ambiguity_;    // Why the input cannot be split.
  bool expects_trailer_ = false;
};

}  // namespace skep::coordinator::dump
