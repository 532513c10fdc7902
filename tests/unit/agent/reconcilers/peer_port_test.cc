#include "agent/reconcilers/galera/member/peer_port.h"

#include <gtest/gtest.h>

#include "tests/fakes/cluster_host.h"

namespace skep::agent::galera {
namespace {

TEST(PeerPortTest, AClosedHostPortSaysNothingAboutAnUnpublishedMember) {
  protocol::NodeSpec spec = support::context_of(0).spec;
  spec.peers[2].published = false;
  std::string targets;
  for (const Effect& probe : peer_port_probes(spec, spec.peers[1])) {
    EXPECT_EQ(std::get<Dial>(probe).from_container, "skep-probe-sw1");
    targets += std::get<Dial>(probe).address + " ";
  }
  EXPECT_EQ(targets, "10.78.0.12 10.78.0.112 10.78.0.12 ");
}

TEST(PeerPortTest, ASilentMemberIsStoppedOnlyIfItsNodeResponds) {
  const EffectResult open = DialResult{DialOutcome::Connected};
  const EffectResult silent = DialResult{DialOutcome::NoResponse};
  const EffectResult failed = Error{Code::Unavailable, "the probe container is not running"};
  EXPECT_EQ(read_peer_port(std::vector{silent, open, silent}), DialOutcome::Refused);
  EXPECT_EQ(read_peer_port(std::vector{silent, open, open}), DialOutcome::Connected);
  EXPECT_EQ(read_peer_port(std::vector{open, open, silent}), DialOutcome::Connected);
  EXPECT_EQ(read_peer_port(std::vector{silent, silent, silent}), DialOutcome::NoResponse);
  EXPECT_EQ(read_peer_port(std::vector{silent, open, failed}), DialOutcome::NoResponse);
}

}  // namespace
}  // namespace skep::agent::galera
