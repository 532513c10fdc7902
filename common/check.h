// CHECK(condition, message) prints the location and message and aborts if the condition is false,
// in release builds too. Use it for programming errors; use Result for failures at run time.

#pragma once

#include <string_view>

namespace skep {

[[noreturn]] void check_failed(const char* file, int line, const char* condition,
                               std::string_view message);

}  // namespace skep

#define CHECK(condition, message)     \
  ((condition) ? static_cast<void>(0) \
               : ::skep::check_failed(__FILE__, __LINE__, #condition, message))
