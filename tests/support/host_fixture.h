// A fixture for host and storage reconcilers: a fake host with the spec of node sw1 of three.

#pragma once

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <string>

#include "agent/reconcilers/context.h"
#include "tests/fakes/fake_host.h"
#include "tests/support/power_cuts.h"

namespace skep::support {

inline agent::Context host_context() {
  agent::Context context;
  context.spec.cluster = ClusterId("00c0ffee00c0ffee");
  context.spec.node = NodeId("sw1");
  for (const char* number : {"1", "2", "3"}) {
    protocol::Peer peer;
    peer.node = NodeId(std::string("sw") + number);
    peer.private_address = std::string("10.77.0.1") + number;
    context.spec.peers.push_back(peer);
  }
  context.host.os_id = "debian";
  context.host.os_version = "12";
  context.host.virtualization = "kvm";
  context.host.device_mapper = true;
  return context;
}

/// Returns a new host with one empty 8 GiB disk.
inline std::unique_ptr<fakes::FakeHost> bare_host() {
  auto host = std::make_unique<fakes::FakeHost>();
  host->disks.add("/dev/vdb", gib(8), "SK-0001");
  return host;
}

class HostFixture : public testing::Test {
 protected:
  agent::Context context = host_context();
  std::unique_ptr<fakes::FakeHost> host = bare_host();

  template <typename Reconciler>
  Result<agent::Runner::Outcome> run() {
    const Reconciler reconciler(context);
    return run_pass(reconciler, *host);
  }

  template <typename... Each>
  Reconcilers reconcilers() const {
    Reconcilers all;
    (all.push_back(std::make_unique<Each>(context)), ...);
    return all;
  }

  template <typename... Each>
  Result<void> converge_all() {
    return converge(reconcilers<Each...>(), *host);
  }

  /// Returns the full text of the error, or "" on success.
  template <typename T>
  static std::string error_text(const Result<T>& result) {
    return result ? "" : full_text(result.error());
  }
};

/// Runs cut_at_every_effect() on bare hosts that `prepare` has set up.
template <typename... Each>
int check_power_cuts(
    const agent::Context& context,
    const std::function<void(fakes::FakeHost&)>& prepare = [](fakes::FakeHost&) {}) {
  Reconcilers all;
  (all.push_back(std::make_unique<Each>(context)), ...);
  return cut_at_every_effect<fakes::FakeHost>(
      [&prepare] {
        auto host = bare_host();
        prepare(*host);
        return host;
      },
      all, [](fakes::FakeHost& host) { return host.state(); });
}

}  // namespace skep::support
