// The files of packaging/systemd, embedded at build time.

#pragma once

#include <string_view>

namespace skep::coordinator::packaged {

/// The coordinator's systemd unit template, with the placeholder @PROGRAM@.
extern const std::string_view kUnit;
/// The unit's overrides for a local cluster, with the placeholders @PROGRAM@, @FOLDER@ and @FILE@.
extern const std::string_view kLocalDropIn;
/// The drop-ins that pass the provider's credential, with LoadCredential= and without it.
extern const std::string_view kCredentialDropIn;
extern const std::string_view kCredentialCopyDropIn;
/// The sysusers.d entry that creates the service's user.
extern const std::string_view kUsers;

}  // namespace skep::coordinator::packaged
