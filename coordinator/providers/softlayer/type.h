// The softlayer provider's entry in the registry.

#pragma once

#include "coordinator/providers/provider_type.h"

namespace skep::coordinator {

const ProviderType& softlayer_type();

}  // namespace skep::coordinator
