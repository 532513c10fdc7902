// Waits for an SSH server to send its banner, the "SSH-..." greeting that shows it is ready. This
// is much cheaper than running ssh repeatedly.

#pragma once

#include <cstdint>
#include <string>

#include "common/result.h"
#include "common/time.h"

namespace skep::coordinator::install {

/// How long to wait in total for the banner of a booting machine.
inline constexpr Duration kBannerTimeout{15'000};
/// The time limit of the first attempt. Later ones get longer, as an emulated VM can take seconds.
inline constexpr Duration kBannerAttemptTimeout{1'000};
/// The pause between attempts. It is short because a container boots in 1.4 s.
inline constexpr Duration kBannerRetryInterval{50};

/// Succeeds if the IPv4 `address` accepts a TCP connection, whatever it then sends.
Result<void> check_port_is_open(const std::string& address, std::uint16_t port, Duration timeout);

/// Connects at least once, and retries until a banner arrives. After `timeout`, fails with
/// Code::Unavailable and the last error. Succeeds immediately unless `address` is an IPv4 address,
/// leaving DNS names to ssh.
Result<void> wait_for_banner(const std::string& address, std::uint16_t port, Duration timeout,
                             Duration first_attempt_timeout);

}  // namespace skep::coordinator::install
