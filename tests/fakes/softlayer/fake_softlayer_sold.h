// What the fake account sells, what it says of an order for something else, and the price.

#pragma once

#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "tests/fakes/softlayer/fake_softlayer.h"

namespace skep::fakes {

inline constexpr const char* kPublic = "SoftLayer_Exception_Public";

Say well(const nlohmann::json& value, int status = 200);
Say error(int status, const std::string& words, const std::string& code);
/// Numbers come bare or as text.
int number(const nlohmann::json& value);

/// As getCreateObjectOptions has them.
nlohmann::json options();
std::vector<nlohmann::json> vlans();
/// Nothing: it is sold.
std::optional<Say> wrong_with(const nlohmann::json& order);
/// With the cores and the memory of its flavor.
nlohmann::json with_size(nlohmann::json order);
/// Priced.
nlohmann::json container_of(const nlohmann::json& order);

}  // namespace skep::fakes
