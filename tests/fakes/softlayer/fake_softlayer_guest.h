// The state of a fake guest at a given time.

#pragma once

#include "tests/fakes/softlayer/fake_softlayer.h"

namespace skep::fakes {

/// Returns whether the guest has disappeared, so that the API answers 404.
bool is_gone(const FakeSoftLayer::FakeGuest& guest, Tick now);
bool is_listed(const FakeSoftLayer::FakeGuest& guest, Tick now);
/// Returns whether provisioning has finished and no transaction is active.
bool is_ready(const FakeSoftLayer::FakeGuest& guest, Tick now);
bool is_busy(const FakeSoftLayer::FakeGuest& guest, Tick now);

/// Returns the requested properties, or all of them if the set is empty.
nlohmann::json guest_json(const FakeSoftLayer::FakeGuest& guest, Tick now,
                          const query::Names& requested);

/// Returns the relational properties, which the API includes only if a mask names them.
const query::Names& guest_relations();

}  // namespace skep::fakes
