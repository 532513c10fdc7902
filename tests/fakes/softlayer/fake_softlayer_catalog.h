// What the fake account sells, what it says of an order for something else, and the price.

#pragma once

#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "tests/fakes/softlayer/fake_softlayer.h"

namespace skep::fakes {

inline constexpr const char* kPublic = "SoftLayer_Exception_Public";

ApiReply json_reply(const nlohmann::json& value, int status = 200);
ApiReply error_reply(int status, const std::string& message, const std::string& code);
/// Numbers come bare or as text.
int number(const nlohmann::json& value);

/// As getCreateObjectOptions has them.
nlohmann::json options();
std::vector<nlohmann::json> vlans();
/// Nothing: it is sold.
std::optional<ApiReply> validate_order(const nlohmann::json& order);
/// With the cores and the memory of its flavor.
nlohmann::json expand_flavor(nlohmann::json order);
/// Priced.
nlohmann::json priced_container(const nlohmann::json& order);

}  // namespace skep::fakes
