#include "coordinator/import/dump/splitter.h"

#include <algorithm>
#include <utility>

#include "common/strings.h"
#include "coordinator/import/dump/classify.h"
#include "coordinator/import/dump/tokens.h"

namespace skep::coordinator::dump {

Result<std::vector<Statement>> Splitter::feed(std::string_view input) {
  while (!input.empty()) {
    const std::size_t length = std::min(input.find('\n'), input.size() - 1) + 1;
    partial_line_ += input.substr(0, length);
    input.remove_prefix(length);
    if (partial_line_.size() + current_.text.size() > limit_.count) {
      return Error{Code::Invalid, "line " + std::to_string(line_ + 1) +
                                      ": the statement is larger than " + format_bytes(limit_)};
    }
    if (!partial_line_.ends_with('\n')) break;
    split_line(partial_line_);
    partial_line_.clear();
    if (!ambiguity_.empty())
      return Error{Code::Invalid, "line " + std::to_string(line_) + ": " + ambiguity_};
  }
  return std::exchange(complete_, {});
}

Result<std::vector<Statement>> Splitter::finish() {
  auto last = feed("\n");
  if (!last) return last;
  if (!current_.text.empty() || comment_) {
    return Error{Code::Invalid, "the file is truncated or is not SQL: the statement at line " +
                                    std::to_string(comment_ ? line_ : current_.line) +
                                    " does not end with \"" + delimiter_ + "\""};
  }
  if (expects_trailer_)
    return Error{Code::Invalid, "the file is truncated: it lacks the line \"-- Dump completed\""};
  return last;
}

void Splitter::split_line(std::string_view line) {
  constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
  if (++line_ == 1 && line.starts_with(kByteOrderMark)) line.remove_prefix(kByteOrderMark.size());
  if (current_.text.empty() && !comment_ && consume_directive(line)) return;
  while (!line.empty()) {
    if (quote_ != 0) {
      line.remove_prefix(consume_quoted(line));
    } else {
      line.remove_prefix(comment_ ? consume_comment(line) : consume_code(line));
    }
  }
}

bool Splitter::consume_directive(std::string_view line) {
  if (line.starts_with("-- MariaDB dump ") || line.starts_with("-- MySQL dump "))
    expects_trailer_ = true;
  if (line.starts_with("-- Dump completed")) expects_trailer_ = false;
  if (line.starts_with("--")) return true;

  constexpr std::size_t kMaxDirectiveLength = 80;
  const auto fields = split_fields(line.substr(0, kMaxDirectiveLength));
  if (fields.size() < 2 || to_upper(fields[0]) != "DELIMITER") return false;
  delimiter_ = fields[1];
  return true;
}

std::size_t Splitter::consume_code(std::string_view text) {
  const char first = text.front();
  const bool delimited = first == delimiter_.front() && text.starts_with(delimiter_);
  if (delimited || (first == ';' && ends_at_semicolon())) {
    complete_statement();
    return delimited ? delimiter_.size() : 1;
  }
  if (is_space(first)) return append_unless_leading(text.substr(0, 1));
  if ((first == '#' || first == '-') && starts_line_comment(text))
    return append_unless_leading(text);
  // Some character sets have spaces and control characters outside ASCII.
  if (text.starts_with("--") && static_cast<unsigned char>(text[2]) >= 0x80)
    ambiguity_ = "\"--\" may or may not start a comment here; add a space";
  if (text.starts_with("/*") || (in_executable_comment_ && text.starts_with("*/")))
    return consume_comment_mark(text);
  if (session_.dialect().is_quote(first)) quote_ = first;
  return append(text.substr(0, session_.dialect().character_length(text)));
}

std::size_t Splitter::consume_quoted(std::string_view text) {
  const std::size_t end = session_.dialect().find_closing_quote(text, quote_);
  if (end == std::string_view::npos) return append(text);
  quote_ = 0;
  return append(text.substr(0, end + 1));
}

std::size_t Splitter::consume_comment(std::string_view text) {
  const std::size_t end = comment_->find_end(text);
  if (end != std::string_view::npos) comment_.reset();
  return append_unless_leading(text.substr(0, end));
}

std::size_t Splitter::consume_comment_mark(std::string_view text) {
  if (text.starts_with("*/")) {
    // Dump programs put triggers and events into an executable comment. If a body multiplies as in
    // `2*/* a */3`, the text of its own comment becomes code.
    if (text.starts_with("*/*")) ambiguity_ = "\"*/*\" would end the definition early; add a space";
    in_executable_comment_ = false;
  } else if (session_.dialect().executable_comment_prefix(text) > 0) {
    in_executable_comment_ = true;
  } else {
    comment_.emplace(text);
    return append_unless_leading(text.substr(0, 2));
  }
  return append(text.substr(0, 2));
}

/// Whatever the delimiter is, the server ends all statements at ";", except for stored programs.
bool Splitter::ends_at_semicolon() {
  if (in_program_) return false;
  const Tokens tokens(current_.text, kLeadingTokens, session_.dialect());
  in_program_ = tokens.is(0, {"CREATE"}) && classify(tokens).kind == Kind::Program;
  return !in_program_;
}

void Splitter::complete_statement() {
  in_program_ = false;
  in_executable_comment_ = false;
  if (current_.text.empty()) return;
  current_.dialect = session_.dialect();
  if (Tokens(current_.text, 1, current_.dialect).is(0, {"SET"}))
    session_.on_set(Tokens(current_.text, kMaxTokens, current_.dialect));
  complete_.push_back(std::exchange(current_, {}));
}

std::size_t Splitter::append(std::string_view text) {
  if (current_.text.empty()) current_.line = line_;
  current_.text += text;
  return text.size();
}

std::size_t Splitter::append_unless_leading(std::string_view text) {
  return current_.text.empty() ? text.size() : append(text);
}

}  // namespace skep::coordinator::dump
