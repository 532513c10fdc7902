// The result of one check of `skep check`.

#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "common/ids.h"
#include "common/result.h"
#include "protocol/encoding/enum_names.h"

namespace skep::protocol {

/// In order of severity. Only Fail stops `skep up`.
enum class CheckStatus : std::uint8_t { Pass, Warn, Fail };

constexpr EnumNames<3> enum_names(CheckStatus) {
  return {"pass", "warn", "fail"};
}

/// What is checked, in the order of display. packaging/docs/checking.md describes each.
enum class Check : std::uint8_t {
  Config,
  Provider,
  Images,
  Backups,
  Ssh,
  Cluster,
  Os,
  Memory,
  Disks,
  Modules,
  Clock,
  Packages,
  Sources,
  Users,
  Ports,
  Subnets,
  Tcp,
  Udp,
  Mtu
};

constexpr EnumNames<19> enum_names(Check) {
  return {"config", "provider", "images",  "backups", "ssh",      "cluster", "os",
          "memory", "disks",    "modules", "clock",   "packages", "sources", "users",
          "ports",  "subnets",  "tcp",     "udp",     "mtu"};
}

struct CheckResult {
  Check check = Check::Config;
  CheckStatus status = CheckStatus::Pass;
  std::string message;
  ReasonCode reason{};  // Set unless the check has passed.
  Explanation explanation{};
  NodeId node{};  // Empty if the result concerns the whole cluster.

  bool operator==(const CheckResult&) const = default;

  static CheckResult pass(Check what, std::string text) {
    return {what, CheckStatus::Pass, std::move(text)};
  }
  static CheckResult warn(Check what, ReasonCode code, std::string text, Explanation details) {
    return {what, CheckStatus::Warn, std::move(text), code, std::move(details)};
  }
  static CheckResult fail(Check what, ReasonCode code, std::string text, Explanation details) {
    return {what, CheckStatus::Fail, std::move(text), code, std::move(details)};
  }
  static CheckResult fail(Check what, const Error& error) {
    return fail(what, error.reason, error.message, error.explanation);
  }

  /// Returns this result for the node `name`.
  CheckResult on(const NodeId& name) const {
    return {check, status, message, reason, explanation, name};
  }
};

using CheckResults = std::vector<CheckResult>;

}  // namespace skep::protocol
