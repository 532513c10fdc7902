#include "agent/runtime/executor/container_network.h"

#include <fcntl.h>
#include <sched.h>
#include <sys/stat.h>

#include <cerrno>
#include <cstring>

#include "agent/clients/docker.h"
#include "agent/clients/json.h"
#include "common/check.h"

namespace skep::agent::executor {
namespace {

constexpr Duration kNamespaceLookupTimeout{2'000};

Descriptor open_namespace_file(const std::string& path) {
  return Descriptor(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
}

ino_t namespace_inode(const Descriptor& file) {
  struct stat status {};
  return ::fstat(file.get(), &status) == 0 ? status.st_ino : 0;
}

}  // namespace

EffectResult ContainerNetwork::run(const std::string& container,
                                   const std::function<EffectResult()>& action) {
  if (container.empty()) return action();
  ASSIGN_OR_RETURN(const auto target, open_namespace(container));
  // This is the namespace of the main thread, which never leaves the host's network.
  const Descriptor host = open_namespace_file("/proc/self/ns/net");
  // The first call shows that the thread will be allowed to return.
  if (::setns(host.get(), CLONE_NEWNET) != 0 || ::setns(target.get(), CLONE_NEWNET) != 0) {
    return Error{Code::Unavailable,
                 "cannot enter the network of " + container + ": " + std::strerror(errno)};
  }
  EffectResult result = action();
  const bool returned = ::setns(host.get(), CLONE_NEWNET) == 0;
  CHECK(returned, "cannot return to the host's network");
  return result;
}

Result<Descriptor> ContainerNetwork::open_namespace(const std::string& container) {
  Descriptor file = open_namespace_file(path_);
  if (container == container_ && file.is_open() && namespace_inode(file) == inode_) return file;

  CallDocker call = docker::inspect_container(container);
  call.timeout = kNamespaceLookupTimeout;
  const auto response = docker_.call(call);
  if (!response)
    return Error{Code::Unavailable, "cannot find " + container + ": " + response.error().message};
  const auto pid = JsonDocument(response->body).root()["State"]["Pid"].number().value_or(0);
  container_ = container;
  path_ = "/proc/" + std::to_string(pid) + "/ns/net";
  file = open_namespace_file(path_);
  inode_ = namespace_inode(file);
  if (!file.is_open()) return Error{Code::Unavailable, container + " is not running"};
  return file;
}

}  // namespace skep::agent::executor
