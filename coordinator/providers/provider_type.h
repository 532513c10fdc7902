// What a provider adds to the registry: its part of skep.yaml and its constructor.

#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "common/secret.h"
#include "coordinator/config/provider_schema.h"
#include "coordinator/model/ledger/ledger.h"
#include "coordinator/providers/provider.h"

namespace skep::coordinator {

struct ProviderContext {
  const Config& config;         // Must outlive the provider.
  ClusterId cluster;            // May be empty if the caller creates no machines.
  std::string state_directory;  // The absolute path of .skep.
  /// Opens a separate connection to the ledger, or an empty ledger if there is none yet.
  std::function<Result<std::unique_ptr<Ledger>>()> open_ledger;
};

class ProviderType : public config::ProviderSchema {
 public:
  /// Returns a few words for `skep init --help`, such as "your existing servers".
  virtual std::string summary() const = 0;

  /// Constructs the provider, without contacting anything. Fails if open_ledger() fails.
  virtual Result<std::unique_ptr<Provider>> create(const ProviderContext& context) const = 0;

  /// Returns the files of the operator that the service needs a copy of, other than credentials.
  virtual std::vector<std::string> service_files(const Config& /*config*/) const { return {}; }
  /// Returns which of those files is the private SSH key for the machines, or "".
  virtual std::string ssh_key_file(const Config& /*config*/) const { return ""; }
  /// Returns the account's credential as the text of a file, or an empty one if none is needed.
  /// Fails with Reason::CredentialsUnavailable.
  virtual Result<Secret> read_credential(const Config& /*config*/) const { return Secret(); }
  /// Makes `config` take its credential from a file with the text of read_credential().
  virtual void use_credential_file(Config& /*config*/, const std::string& /*path*/) const {}

  /// If `arguments` (argv without the program) are those of a background process that the provider
  /// starts from the skep executable, runs it and returns its exit status.
  virtual std::optional<int> run_daemon(std::span<const std::string> /*arguments*/) const {
    return std::nullopt;
  }
};

}  // namespace skep::coordinator
