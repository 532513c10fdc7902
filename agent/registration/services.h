// Names a container's published ports. Source: the registrator manual, "Service Object".

#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "agent/registration/containers.h"
#include "common/result.h"

namespace skep::agent::registration {

constexpr std::string_view kServiceIdPrefix = "container:";

struct Service {
  std::string id;  // "container:web:80:tcp"
  std::string name;
  std::vector<std::string> tags;
  std::string address;  // Empty for the node's private address.
  std::int64_t port = 0;
};

/// Returns a service for each port that is not ignored. Fails with Code::Invalid if a name is
/// reserved or unfit for DNS, or if the tags are too long. The message quotes no setting.
Result<std::vector<Service>> services_of(const Container& container, const Metadata& metadata);

}  // namespace skep::agent::registration
