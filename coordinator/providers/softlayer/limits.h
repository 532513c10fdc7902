// Timeouts and limits for the SoftLayer API. A guest is a virtual server, and a transaction is a
// job that SoftLayer runs on one, such as a provisioning step or a reboot.

#pragma once

#include <cstddef>
#include <cstdint>

#include "common/time.h"
#include "common/units.h"

namespace skep::coordinator::softlayer {

/// The time limit for connecting, including a TLS handshake that can take seconds via a proxy.
inline constexpr Duration kConnectTimeout{15'000};
/// The time limit for a read request. Most take seconds, and a large list tens of seconds.
inline constexpr Duration kReadTimeout{60'000};
/// The time limit for a change that costs nothing, such as setting keys, tags or notes.
inline constexpr Duration kChangeTimeout{60'000};
/// The time limit for an order. It can take over a minute; giving up leaves the outcome unknown.
inline constexpr Duration kOrderTimeout{300'000};

/// Our sustained call rate. SoftLayer allows 50 a second, shared by all clients of the account.
inline constexpr std::uint32_t kCallsPerSecond = 20;
/// The number of calls that may be made without delay after an idle period.
inline constexpr std::uint32_t kMaxBurst = 20;

/// How often to try a request that is safe to repeat. The delay doubles after each attempt.
inline constexpr std::uint32_t kMaxAttempts = 5;
inline constexpr Duration kFirstRetryDelay{1'000};
inline constexpr Duration kMaxRetryDelay{16'000};

/// The largest response that is accepted. It fits 100 guests with 64 KiB of user data each.
inline constexpr Bytes kMaxResponseSize = mib(8);
/// Guests per page of a list. Pages of about 70 or more fail if many properties are requested.
inline constexpr std::size_t kPageSize = 50;
/// The most pages to read of one list, which allows for about 10,000 guests.
inline constexpr std::size_t kMaxPages = 200;
/// SoftLayer's limit for user data.
inline constexpr std::size_t kMaxUserDataBytes = 16'384;
/// How many bytes of SoftLayer's error text our messages quote.
inline constexpr std::size_t kMaxMessageLength = 300;

/// The range of the time between polls of the guest list. It doubles while nothing changes.
inline constexpr Duration kMinPollInterval{5'000};
inline constexpr Duration kMaxPollInterval{30'000};
/// How many consecutive polls must show a guest running without a transaction before it is ready.
/// A single idle poll could fall into the gap between two transactions.
inline constexpr std::uint32_t kIdlePollsForReady = 2;
/// How long a guest may take from its order until it is ready. 3 to 20 minutes is typical.
inline constexpr Duration kProvisioningTimeout{90 * 60'000};
/// How long a guest may take to run again after a power-on or reboot.
inline constexpr Duration kPowerOnTimeout{15 * 60'000};
/// If two checks of a guest are further apart than this, its measured downtime starts over.
/// A stopped guest is checked continually, so a longer gap means that it was running in between.
inline constexpr Duration kDowntimeResetGap{2 * 60'000};
/// How long a new guest may be absent from the account's list. It usually appears immediately.
inline constexpr Duration kListingTimeout{5 * 60'000};
/// How long, and for at least how many polls, to look for the guest of an unanswered order before
/// asking the operator to run `skep machine settle`.
inline constexpr Duration kUnknownOrderTimeout{5 * 60'000};
inline constexpr std::uint32_t kMinUnknownOrderPolls = 2;

/// How long a cancellation may take. It waits for active transactions, which can take minutes.
inline constexpr Duration kCancelTimeout{10 * 60'000};

/// The time limit for the command that prints the credentials, which may prompt for a passphrase.
inline constexpr Duration kCredentialCommandTimeout{120'000};
inline constexpr Bytes kMaxCredentialsSize = kib(16);
/// A token is renewed this long before it expires, to cover the longest call and clock skew.
inline constexpr Duration kTokenRenewalMargin{kOrderTimeout + Duration{60'000}};

static_assert(kMinPollInterval * kIdlePollsForReady < kMaxPollInterval);
static_assert(kUnknownOrderTimeout < kProvisioningTimeout &&
              kListingTimeout < kProvisioningTimeout);

}  // namespace skep::coordinator::softlayer
