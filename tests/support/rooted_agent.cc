#include "tests/support/rooted_agent.h"

#include <sched.h>
#include <sys/mount.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <utility>

#include "agent/runtime/config.h"
#include "common/spawn.h"

namespace skep::test {
namespace {

namespace fs = std::filesystem;

constexpr std::array kDoors{"/proc", "/dev", "/sys"};

fs::path bundle() {
  return fs::read_symlink("/proc/self/exe").parent_path() / "../opt-skep";
}

/// A tool of ours that cannot do its part ends the test, with the reason.
void must(bool done, const char* what) {
  if (done) return;
  std::perror(what);
  std::abort();
}

}  // namespace

std::string RootedAgent::why_not() {
  if (::geteuid() != 0) return "needs root";
  return fs::exists(bundle()) ? "" : "packaging/bundle was not run";
}

RootedAgent::RootedAgent(NodeId node)
    : node_(std::move(node)), manager_(::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0)) {
  // Mounts of ours are seen by nobody else, and end with us.
  must(::unshare(CLONE_NEWNS) == 0, "unshare");
  must(::mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0, "mount /");
  for (const char* place : {"opt/skep", "etc", "run/skep", "var/lib", "proc", "dev", "sys"}) {
    fs::create_directories(root() + "/" + place);
  }
  fs::copy(bundle(), root() + "/opt/skep", fs::copy_options::recursive);
  for (const char* door : kDoors) {
    must(::mount(door, (root() + door).c_str(), nullptr, MS_BIND | MS_REC, nullptr) == 0, door);
  }
  sockaddr_un name{};
  name.sun_family = AF_UNIX;
  std::strncpy(name.sun_path, (root() + "/run/notify").c_str(), sizeof name.sun_path - 1);
  const auto* address = reinterpret_cast<const sockaddr*>(&name);
  must(::bind(manager_.get(), address, sizeof name) == 0, "bind");

  router_ = std::move(*protocol::bind_router("ipc://" + paths_.relay(), keys_));
  const agent::Config config{node_, cluster_, "ipc:///run/skep/relay.sock", keys_.public_key,
                             "10.77.0.11"};
  must(agent::enroll(config, paths_, "[Unit]\n").has_value(), "enroll");
  std::string key = **read_file(paths_.public_key());
  key.pop_back();
  router_->admit(node_, key);
}

RootedAgent::~RootedAgent() {
  if (process_ > 0) ended_by(SIGKILL);
  for (const char* door : kDoors) ::umount2((root() + door).c_str(), MNT_DETACH);
}

void RootedAgent::start() {
  auto child = spawn({"/usr/sbin/chroot",
                      {"chroot", root(), "/opt/skep/bin/skep-agent"},
                      {"NOTIFY_SOCKET=/run/notify", "PATH=/usr/sbin:/usr/bin"},
                      -1,
                      STDOUT_FILENO,
                      STDERR_FILENO});
  must(child.has_value(), "spawn");
  process_ = *child;
}

int RootedAgent::ended_by(int signal) {
  ::kill(process_, signal);
  int status = 0;
  ::waitpid(std::exchange(process_, -1), &status, 0);
  return status;
}

void RootedAgent::assign(Term term, protocol::NodeSpec spec) {
  protocol::Assign goal;
  goal.term = term;
  goal.instance = InstanceId{"one"};
  goal.goal = 1;
  goal.spec = std::move(spec);
  goal.spec.cluster = cluster_;
  goal.spec.node = node_;
  goal.spec.peers = {{node_, "10.77.0.11", "10.78.0.11"}};
  must(router_->send(node_, protocol::encode({1, goal})).has_value(), "send");
}

std::string RootedAgent::notified(const std::string& wanted) {
  std::string all;
  pollfd one{manager_.get(), POLLIN, 0};
  while (all.find(wanted) == std::string::npos && ::poll(&one, 1, 20'000) == 1) {
    char buffer[512];
    const ssize_t got = ::recv(manager_.get(), buffer, sizeof buffer, 0);
    if (got > 0) all += std::string(buffer, static_cast<std::size_t>(got)) + "\n";
  }
  return all;
}

}  // namespace skep::test
