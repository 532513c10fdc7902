// The hosts provider's entry in the registry.

#pragma once

#include "coordinator/providers/provider_type.h"

namespace skep::coordinator {

const ProviderType& hosts_type();

}  // namespace skep::coordinator
