#include "agent/reconcile/context.h"

namespace skep::agent {

protocol::NodeSpec as_made(protocol::NodeSpec wanted, const protocol::NodeSpec& made) {
  if (made.swarm.cluster != wanted.swarm.cluster) return wanted;
  wanted.engine.images = made.engine.images;
  wanted.consul.image = made.consul.image;
  wanted.consul.recursors = made.consul.recursors;
  wanted.network.probe_image = made.network.probe_image;
  wanted.galera.image = made.galera.image;
  wanted.galera.client_port = made.galera.client_port;
  wanted.galera.buffer_pool = made.galera.buffer_pool;
  wanted.galera.gcache = made.galera.gcache;
  wanted.galera.settings = made.galera.settings;
  return wanted;
}

}  // namespace skep::agent
