// Timeouts and limits for the SoftLayer API.

#pragma once

#include <cstddef>
#include <cstdint>

#include "common/time.h"
#include "common/units.h"

namespace skep::coordinator::softlayer {

/// Includes the TLS handshake, which can take seconds through a distant proxy.
inline constexpr Duration kConnectTimeout{15'000};
/// Most reads take seconds, and a large list tens of seconds.
inline constexpr Duration kReadTimeout{60'000};
/// For free changes, such as keys, tags and notes.
inline constexpr Duration kChangeTimeout{60'000};
/// Orders can take over a minute, and giving up early leaves the outcome unknown.
inline constexpr Duration kOrderTimeout{300'000};

/// SoftLayer allows 50 calls a second, which we share with the account's other clients.
inline constexpr std::uint32_t kCallsPerSecond = 20;
/// The number of calls that may be made without delay after an idle period.
inline constexpr std::uint32_t kMaxBurst = 20;

/// For requests that are safe to retry. The delay doubles after each attempt.
inline constexpr std::uint32_t kMaxAttempts = 5;
inline constexpr Duration kFirstRetryDelay{1'000};
inline constexpr Duration kMaxRetryDelay{16'000};

/// Enough for 100 guests with 64 KiB of user data each.
inline constexpr Bytes kMaxResponseSize = mib(8);
/// Guests per page. With a large mask, pages of about 70 or more fail.
inline constexpr std::size_t kPageSize = 50;
/// Supports accounts with up to about 10,000 guests.
inline constexpr std::size_t kMaxPages = 200;
/// SoftLayer's limit for user data.
inline constexpr std::size_t kMaxUserDataBytes = 16'384;
/// How many bytes of SoftLayer's error text our messages quote.
inline constexpr std::size_t kMaxMessageLength = 300;

/// One call polls all guests. The interval doubles while nothing changes.
inline constexpr Duration kMinPollInterval{5'000};
inline constexpr Duration kMaxPollInterval{30'000};
/// A single idle poll could fall into the gap between two transactions.
inline constexpr std::uint32_t kIdlePollsForReady = 2;
/// From order to ready. This typically takes 3 to 20 minutes.
inline constexpr Duration kProvisioningTimeout{90 * 60'000};
/// How long a guest may take to run again after a power-on or reboot.
inline constexpr Duration kPowerOnTimeout{15 * 60'000};
/// A stopped guest is checked continually, so a longer gap means that it was running in between.
inline constexpr Duration kDowntimeResetGap{2 * 60'000};
/// A new guest is usually listed immediately. After this long, its absence is a problem.
inline constexpr Duration kListingTimeout{5 * 60'000};
/// An order of unknown outcome goes to the operator after this much time and this many polls.
inline constexpr Duration kUnknownOrderTimeout{5 * 60'000};
inline constexpr std::uint32_t kMinUnknownOrderPolls = 2;

/// Cancelling has to wait for active transactions, such as a reboot of a few minutes.
inline constexpr Duration kCancelTimeout{10 * 60'000};

/// The command may prompt the user for a passphrase.
inline constexpr Duration kCredentialCommandTimeout{120'000};
inline constexpr Bytes kMaxCredentialsSize = kib(16);
/// A token is renewed this long before it expires, to cover the longest call and clock skew.
inline constexpr Duration kTokenRenewalMargin{kOrderTimeout + Duration{60'000}};

static_assert(kMinPollInterval * kIdlePollsForReady < kMaxPollInterval);
static_assert(kUnknownOrderTimeout < kProvisioningTimeout &&
              kListingTimeout < kProvisioningTimeout);

}  // namespace skep::coordinator::softlayer
