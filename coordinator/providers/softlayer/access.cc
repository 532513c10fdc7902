#include "coordinator/providers/softlayer/access.h"

#include "common/files.h"
#include "coordinator/providers/ssh_keys.h"

namespace skep::coordinator::softlayer {

std::string private_key_of(const std::string& path) {
  constexpr std::string_view kPublic = ".pub";
  return path.ends_with(kPublic) ? path.substr(0, path.size() - kPublic.size()) : path;
}

std::string GuestAccess::private_key_path() const {
  if (uses_generated_key()) return key_directory_ + "/ssh_key";
  return private_key_of(softlayer_config(config_).ssh_key);
}

Result<PublicKey> GuestAccess::public_key() const {
  const std::string path = private_key_path() + ".pub";
  ASSIGN_OR_RETURN(auto text, read_file(path, kib(16)));
  if (!text) return Error{Code::NotFound, path + ": no such file"};
  ASSIGN_OR_RETURN(auto output, run_ssh_keygen({"-l", "-E", "md5", "-f", path}));
  auto fingerprint = parse_fingerprint(output);
  if (!fingerprint) return std::move(fingerprint).error().within(path);
  std::string line = *text;
  while (line.ends_with('\n')) line.pop_back();
  return PublicKey{.text = std::move(line), .fingerprint = std::move(*fingerprint)};
}

Result<void> GuestAccess::generate_key() const {
  if (!uses_generated_key()) return {};
  RETURN_IF_ERROR(make_directory(key_directory_, 0700));
  return ensure_ssh_key(private_key_path(), "skep " + config_.cluster);
}

Machine GuestAccess::to_machine(const NodeId& node, const Guest& guest) const {
  return {.node = node,
          .kind = "guest",
          .running = false,
          .ssh_address = softlayer_config(config_).ssh_over_public ? guest.public_address
                                                                   : guest.private_address,
          .ssh_user = "root",
          .ssh_key = private_key_path(),
          .private_address = guest.private_address,
          .id = guest.id == 0 ? "" : std::to_string(guest.id),
          .jump_host = config_.jump_host};
}

}  // namespace skep::coordinator::softlayer
