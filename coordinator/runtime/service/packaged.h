// The files of packaging/systemd, embedded at build time.

#pragma once

#include <string_view>

namespace skep::coordinator::packaged {

extern const std::string_view kUnit;         // Placeholder: @PROGRAM@.
extern const std::string_view kLocalDropIn;  // Placeholders: @PROGRAM@, @FOLDER@ and @FILE@.
extern const std::string_view kUsers;

}  // namespace skep::coordinator::packaged
