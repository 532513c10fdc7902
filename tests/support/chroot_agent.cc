#include "tests/support/chroot_agent.h"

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

constexpr std::array kBindMounts{"/proc", "/dev", "/sys"};

fs::path bundle() {
  return fs::read_symlink("/proc/self/exe").parent_path() / "../opt-skep";
}

/// Aborts the test if a setup step has failed.
void check_step(bool done, const char* what) {
  if (done) return;
  std::perror(what);
  std::abort();
}

}  // namespace

std::string ChrootAgent::skip_reason() {
  if (::geteuid() != 0) return "needs root";
  return fs::exists(bundle()) ? "" : "packaging/bundle was not run";
}

ChrootAgent::ChrootAgent(NodeId node)
    : node_(std::move(node)), notify_socket_(::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0)) {
  // A private mount namespace hides the test's mounts and removes them on exit.
  check_step(::unshare(CLONE_NEWNS) == 0, "unshare");
  check_step(::mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0, "mount /");
  for (const char* place : {"opt/skep", "etc", "run/skep", "var/lib", "proc", "dev", "sys"}) {
    fs::create_directories(root() + "/" + place);
  }
  fs::copy(bundle(), root() + "/opt/skep", fs::copy_options::recursive);
  for (const char* path : kBindMounts) {
    check_step(::mount(path, (root() + path).c_str(), nullptr, MS_BIND | MS_REC, nullptr) == 0,
               path);
  }
  sockaddr_un name{};
  name.sun_family = AF_UNIX;
  std::strncpy(name.sun_path, (root() + "/run/notify").c_str(), sizeof name.sun_path - 1);
  const auto* address = reinterpret_cast<const sockaddr*>(&name);
  check_step(::bind(notify_socket_.get(), address, sizeof name) == 0, "bind");

  router_ = std::move(*protocol::bind_router("ipc://" + paths_.relay(), keys_));
  const agent::Config config{node_, cluster_, "ipc:///run/skep/relay.sock", keys_.public_key};
  check_step(agent::enroll(config, paths_, "[Unit]\n").has_value(), "enroll");
  std::string key = **read_file(paths_.public_key());
  key.pop_back();
  router_->admit(node_, key);
}

ChrootAgent::~ChrootAgent() {
  if (process_ > 0) stop_with(SIGKILL);
  for (const char* path : kBindMounts) ::umount2((root() + path).c_str(), MNT_DETACH);
}

void ChrootAgent::start() {
  auto child = spawn({"/usr/sbin/chroot",
                      {"chroot", root(), "/opt/skep/bin/skep-agent"},
                      {"NOTIFY_SOCKET=/run/notify", "PATH=/usr/sbin:/usr/bin"},
                      -1,
                      STDOUT_FILENO,
                      STDERR_FILENO});
  check_step(child.has_value(), "spawn");
  process_ = *child;
}

int ChrootAgent::stop_with(int signal) {
  ::kill(process_, signal);
  int status = 0;
  ::waitpid(std::exchange(process_, -1), &status, 0);
  return status;
}

void ChrootAgent::assign(Term term, protocol::NodeSpec spec) {
  protocol::Assign message;
  message.term = term;
  message.instance = InstanceId{"one"};
  message.generation = 1;
  message.spec = std::move(spec);
  message.spec.cluster = cluster_;
  message.spec.node = node_;
  message.spec.peers = {{node_, "10.77.0.11", "10.78.0.11"}};
  check_step(router_->send(node_, protocol::encode({1, message})).has_value(), "send");
}

std::string ChrootAgent::notifications_until(const std::string& expected) {
  std::string all;
  pollfd fd{notify_socket_.get(), POLLIN, 0};
  while (all.find(expected) == std::string::npos && ::poll(&fd, 1, 20'000) == 1) {
    char buffer[512];
    const ssize_t bytes_read = ::recv(notify_socket_.get(), buffer, sizeof buffer, 0);
    if (bytes_read > 0) all += std::string(buffer, static_cast<std::size_t>(bytes_read)) + "\n";
  }
  return all;
}

}  // namespace skep::test
