#include "agent/reconcile/context.h"

namespace skep::agent {

protocol::NodeSpec with_applied_settings(protocol::NodeSpec desired,
                                         const protocol::NodeSpec& applied) {
  if (applied.swarm.cluster != desired.swarm.cluster) return desired;
  desired.engine.images = applied.engine.images;
  desired.consul.image = applied.consul.image;
  desired.consul.recursors = applied.consul.recursors;
  desired.network.probe_image = applied.network.probe_image;
  desired.galera.image = applied.galera.image;
  desired.galera.client_port = applied.galera.client_port;
  desired.galera.buffer_pool = applied.galera.buffer_pool;
  desired.galera.gcache = applied.galera.gcache;
  desired.galera.settings = applied.galera.settings;
  return desired;
}

}  // namespace skep::agent
