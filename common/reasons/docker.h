// Reason codes of the reconcilers for Docker, the swarm and Consul.

#pragma once

#include "common/reason.h"

namespace skep::Reason::inline docker_codes {

constexpr int kList = 5;

// clang-format off
// Docker, swarm and the overlay network.
REASON(DockerNotInstalled)  // There is no docker.service.
REASON(AwaitingDocker)  // Docker does not answer on its socket yet.
REASON(DockerStartFailed)  // Docker exits when it is started.
REASON(EngineSettingsRejected)  // Docker rejects its new settings and runs with the previous ones.
REASON(AwaitingClusterStore)  // Docker is blocked by the local Consul, which does not answer it.
REASON(EngineLacksClusterStore)  // This build of Docker cannot be part of a classic swarm.
REASON(DockerStartStalled)  // Docker has been starting for a long time without answering.
REASON(AwaitingMemberExit)  // MariaDB is shutting down, after Docker failed to stop it.
REASON(ErasureUnsafe)  // Erasing the state of Docker or Consul could reach other data.
REASON(ErasureFailed)  // Docker could not be stopped, or its state could not be erased.
REASON(ImagePullFailed)  // An image could not be pulled.
REASON(ImageLoadFailed)  // Docker could not load a delivered archive.
REASON(AwaitingImage)  // The coordinator has yet to deliver the archive of a bundled image.
REASON(ImageArchiveMissing)  // The coordinator has no archive of a bundled image.
REASON(ImageArchiveCorrupt)  // An archive on the coordinator does not have its listed digest.
REASON(ImageDeliveryFailed)  // An archive could not be copied to the node.
REASON(AwaitingSwarmInit)  // The first manager has not created the swarm yet.
REASON(SwarmJoinPending)  // The node is joining the swarm.
REASON(SwarmNotActive)  // The node is not an active swarm member.
REASON(SwarmComponentFailed)  // Docker's swarm component has stopped with an error.
REASON(SwarmCertificateNotYetValid)  // The clock is behind the start of the swarm certificate.
REASON(SwarmCertificateExpired)  // The swarm certificate expired while the node was off.
REASON(SwarmCaRotating)  // Some swarm nodes have no certificate from the swarm's new CA yet.
REASON(SwarmRotationFailed)  // Docker did not accept new join tokens or a new swarm CA.
REASON(AwaitingSwarmQuorum)  // Too few swarm managers are reachable.
REASON(AwaitingSwarmLeader)  // The swarm managers are electing a leader.
REASON(AwaitingSwarmPromotion)  // The node has not been promoted to manager yet.
REASON(AwaitingSwarmDemotion)  // The node cannot leave the swarm while it is a manager.
REASON(SwarmNodeNotReady)  // The managers do not list the node as ready and reachable.
REASON(StaleSwarmEntry)  // The node's previous swarm entry still has a vote.
REASON(NoSwarmToRecover)  // The node chosen for quorum recovery is not in a swarm.
REASON(ForeignSwarm)  // Docker is in a swarm that does not belong to this cluster.
REASON(SwarmConflict)  // Docker is in a swarm that another copy of the ledger may have created.
REASON(SwarmAddressMismatch)  // Docker advertises an address other than the configured one.
REASON(SwarmLocked)  // The swarm is locked and needs its unlock key.
REASON(AwaitingOverlayNetwork)  // The overlay network is not available on the node yet.
REASON(NetworkNameConflict)  // A different Docker network has the overlay network's name.
REASON(SubnetOverlap)  // Another Docker network overlaps the overlay subnet.
REASON(StaleEndpoint)  // An overlay endpoint without a container could not be removed.
REASON(OverlayForwardingFailed)  // The overlay's forwarding entries could not be set.
REASON(OverlayPeersUnreachable)  // No other node answers over the overlay network.

// Consul.
REASON(AwaitingConsul)  // The local Consul agent does not answer yet.
REASON(ConsulCrashLoop)  // Consul keeps exiting.
REASON(AwaitingConsulLeader)  // Consul has no leader.
REASON(AwaitingConsulToken)  // Consul does not accept this node's ACL token.
REASON(ConsulCredentialsOutdated)  // Consul has an old gossip key or old tokens.
REASON(ConsulCredentialsNotApplied)  // Consul rejected a change of certificates, keys or tokens.
REASON(AwaitingConsulVoters)  // Not all Consul servers are voters yet.
// clang-format on

}  // namespace skep::Reason::inline docker_codes
