// Structured logging. Each entry is one line: an event name followed by key=value fields (logfmt).
//
// Name events in the past tense ("agent_started"), and log each once, in the code that handles it.
// Use error() only if the operator must act. Any thread may log.

#pragma once

#include <initializer_list>
#include <string>
#include <string_view>

namespace skep::log {

struct Field {
  std::string_view key;
  std::string value;
  Field(std::string_view name, std::string_view text) : key(name), value(text) {}
  Field(std::string_view name, const char* text) : key(name), value(text) {}
  Field(std::string_view name, const std::string& text) : key(name), value(text) {}
  template <typename Number>
  requires std::is_arithmetic_v<Number> Field(std::string_view name, Number number)
      : key(name), value(std::to_string(number)) {}
};

using Fields = std::initializer_list<Field>;

void info(std::string_view event, Fields fields = {});
void warn(std::string_view event, Fields fields = {});
void error(std::string_view event, Fields fields = {});

/// Select the destination. Entries are discarded until one of these is called. to_file() falls back
/// to stderr if it cannot open the file.
void to_stderr();
void to_file(const std::string& path);

}  // namespace skep::log
