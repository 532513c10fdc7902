// The fake account's catalog, order validation and prices.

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
/// Reads a JSON number or a numeric string. Returns 0 for anything else.
int number(const nlohmann::json& value);

/// Returns the response to getCreateObjectOptions.
nlohmann::json options();
std::vector<nlohmann::json> vlans();
/// Returns the response to getAvailableRouters.
nlohmann::json backend_routers();
/// Returns SoftLayer's error reply, or nullopt if the order is valid.
std::optional<ApiReply> validate_order(const nlohmann::json& order);
/// Adds the cores and memory of the order's flavor, if it has one.
nlohmann::json expand_flavor(nlohmann::json order);
/// Returns the response to generateOrderTemplate.
nlohmann::json priced_container(const nlohmann::json& order);

}  // namespace skep::fakes
