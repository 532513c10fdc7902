#include "protocol/spec/consul.h"

#include "common/sha256.h"

namespace skep::protocol {
namespace {

std::string derive_uuid(const Secret& secret, const std::string& purpose) {
  std::string uuid = sha256(secret.reveal() + " " + purpose).substr(0, 32);
  for (const std::size_t position : {8U, 13U, 18U, 23U}) uuid.insert(position, 1, '-');
  return uuid;
}

}  // namespace

Secret consul_token(const Secret& management_token, const std::string& node) {
  return Secret(derive_uuid(management_token, "node " + node));
}

Secret consul_recovery_token(const Secret& node_token) {
  return node_token.empty() ? Secret() : Secret(derive_uuid(node_token, "recovery"));
}

std::string consul_accessor_id(const Secret& token) {
  return derive_uuid(token, "accessor");
}

}  // namespace skep::protocol
