// Formats connection settings that an application can use as they are. Pure.
//
// tests/e2e/scenarios/drivers runs each format with its driver.

#pragma once

#include <string>
#include <vector>

#include "coordinator/render/credentials.h"

namespace skep::coordinator {

/// Returns the values of `skep credentials --format`.
std::vector<std::string> driver_formats();

struct DriverSettings {
  std::string text;     // Reveals the password.
  std::string notes{};  // Lines for the operator, about what `text` cannot express.
};

/// `format` must be one of driver_formats().
DriverSettings driver_settings(const std::string& format, const ClientLogin& login,
                               const Secret& password);

}  // namespace skep::coordinator
