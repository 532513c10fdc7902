// softlayer_serve: runs the fake SoftLayer API. Prints its base URL and serves until it gets a
// signal. See README.md for the options and hooks.

#include <csignal>
#include <cstdlib>
#include <iostream>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "common/processes.h"
#include "tests/fakes/softlayer/server.h"

namespace {

using namespace skep;

/// Starting a local machine takes up to a minute on a busy computer.
constexpr Duration kHookTimeout{300'000};

std::string authorized_keys(const fakes::FakeSoftLayer& service,
                            const fakes::FakeSoftLayer::FakeGuest& guest) {
  std::string text;
  for (const auto& item : guest.order.value("sshKeys", nlohmann::json::array())) {
    const auto key = service.keys().find(item.value("id", std::int64_t{0}));
    if (key != service.keys().end()) text += key->second.text + "\n";
  }
  return text;
}

/// Runs the hooks that create and destroy machines on separate threads, so the API stays
/// responsive.
class MachineHooks {
 public:
  MachineHooks(fakes::FakeSoftLayer& service, std::string directory)
      : service_(service), directory_(std::move(directory)) {}

  void attach(lab::SoftLayerServer& server) {
    service_.on_created = [this, &server](fakes::FakeSoftLayer::FakeGuest& guest) {
      guest.private_address.clear();
      guest.public_address.clear();
      hooks_.emplace_back([this, &server, id = guest.id, host = guest.hostname(),
                           keys = authorized_keys(service_, guest)] {
        std::string address = hook("create", host, keys);
        while (address.ends_with('\n')) address.pop_back();
        server.locked([&] {
          if (auto* stored = service_.find(id)) {
            stored->private_address = address;
            stored->public_address = address;
          }
        });
      });
    };
    service_.on_cancelled = [this](const fakes::FakeSoftLayer::FakeGuest& guest) {
      hooks_.emplace_back([this, host = guest.hostname()] { hook("destroy", host, ""); });
    };
    service_.on_power_changed = [this](const fakes::FakeSoftLayer::FakeGuest& guest) {
      hooks_.emplace_back([this, host = guest.hostname(), on = guest.on] {
        hook(on ? "create" : "destroy", host, "");
      });
    };
  }

 private:
  std::string hook(const char* name, const std::string& host, const std::string& input) const {
    Command command{
        .argv = {directory_ + "/" + name, host}, .input = input, .timeout = kHookTimeout};
    command.inherit_environment = true;
    const auto result = run(command);
    if (result && result->status == 0) return result->out;
    std::cerr << name << " " << host << ": " << (result ? result->err : result.error().message)
              << std::endl;
    return "";
  }

  fakes::FakeSoftLayer& service_;
  std::string directory_;
  std::vector<std::jthread> hooks_;  // Guarded by the server's lock.
};

}  // namespace

int main(int count, char** arguments) {
  int port = 0;
  std::string account = "skep:secret";
  std::string machines;
  bool no_machines = false;
  // Much faster than the real service, but slow enough to observe every state.
  Duration delay{40'000};
  for (int i = 1; i < count; ++i) {
    const std::string_view word = arguments[i];
    if (word == "--no-machines") no_machines = true;
    if (i + 1 >= count) continue;
    if (word == "--port") port = std::atoi(arguments[i + 1]);
    if (word == "--delay") delay = std::chrono::seconds(std::atoi(arguments[i + 1]));
    if (word == "--account") account = arguments[i + 1];
    if (word == "--machines") machines = arguments[i + 1];
  }
  const auto colon = account.find(':');
  if (no_machines != machines.empty() || colon == std::string::npos) {
    std::cerr << "usage: serve --port N --account USER:KEY [--delay SECONDS] "
                 "(--no-machines | --machines DIR)\n";
    return 2;
  }
  // Block these signals before starting threads, so that only sigwait() receives them.
  sigset_t signals;
  sigemptyset(&signals);
  for (const int item : {SIGINT, SIGTERM, SIGHUP}) sigaddset(&signals, item);
  sigprocmask(SIG_BLOCK, &signals, nullptr);
  std::signal(SIGPIPE, SIG_IGN);

  fakes::FakeSoftLayer service(account.substr(0, colon), account.substr(colon + 1));
  service.fingerprint = lab::md5_fingerprint;
  service.max_calls_per_second = 50;
  service.choose_behavior = [delay](const std::string&) {
    return fakes::GuestBehavior{.provisioning = delay, .reclaim = delay};
  };
  MachineHooks hooks(service, machines);
  lab::SoftLayerServer server(service, port);
  if (server.base().empty()) {
    std::cerr << "cannot listen on port " << port << "\n";
    return 1;
  }
  if (!machines.empty()) server.locked([&] { hooks.attach(server); });
  std::cout << server.base() << std::endl;
  int signal = 0;
  sigwait(&signals, &signal);
  server.locked([&] { service.on_created = nullptr; });
  return 0;
}
