// Knock: waits for the greeting of an SSH server.

#pragma once

#include <cstdint>
#include <string>

#include "common/result.h"
#include "common/time.h"

namespace skep::coordinator::install {

/// One call that asks whether a machine is reachable waits so long for sshd's greeting, trying
/// again every kKnockEvery: a container boots in 1.4 s.  The first tries have kKnockOnce each,
/// later ones more: an emulated machine that still boots takes seconds to greet.
inline constexpr Duration kBannerTimeout{15'000};
inline constexpr Duration kBannerAttemptTimeout{1'000};
inline constexpr Duration kBannerRetryInterval{50};

/// Code::Unavailable: none within `limit`, with what was seen last; the first try, which there
/// always is, has `first`.  A name that is not an IPv4 address is not knocked at: ssh itself will
/// tell.
Result<void> wait_for_banner(const std::string& address, std::uint16_t port, Duration timeout, Duration first_attempt_timeout);

}  // namespace skep::coordinator::install
