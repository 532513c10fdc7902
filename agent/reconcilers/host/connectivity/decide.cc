#include "agent/reconcilers/host/connectivity/decide.h"

#include <algorithm>

namespace skep::agent::reach {
namespace {

// One program of ours may listen on each; "" ends the list of names.
struct Ours {
  std::string_view program;
  std::uint16_t port;
  bool loopback;  // it listens on 127.0.0.1, too
};

// What a wait names at once; the rest is counted.
constexpr std::size_t kNamed = 3;

bool everywhere(const std::string& address) {
  return address == "0.0.0.0" || address == "*" || address == "[::]";
}

bool in_the_way(const Listener& listener, const Ours& ours, const std::string& address) {
  if (listener.port != ours.port || listener.program == ours.program) return false;
  return everywhere(listener.address) || listener.address == address ||
         (ours.loopback && listener.address == "127.0.0.1");
}

std::string place(const Tried& tried) {
  return tried.node + " " + tried.address + ":" + std::to_string(tried.port);
}

std::string name_silent(const std::vector<Tried>& tried) {
  std::string words;
  std::size_t silent = 0;
  for (const Tried& one : tried) {
    if (one.way != Way::Silent) continue;
    if (++silent <= kNamed) words += (words.empty() ? "" : ", ") + place(one);
  }
  if (silent == 0) return "";
  if (silent > kNamed) words += " and " + std::to_string(silent - kNamed) + " more";
  return words + (silent == 1 ? " is" : " are") +
         " silent from here. Is it off, or a firewall between them? They need TCP 2377 7946 8300 "
         "8301, UDP 4789 7946 8301";
}

bool hears_one(const std::vector<Tried>& tried) {
  return std::ranges::any_of(tried, [&](const Tried& peer) {
    return std::ranges::none_of(
        tried, [&](const Tried& one) { return one.node == peer.node && one.way == Way::Silent; });
  });
}

}  // namespace

Result<Decision> decide(const Facts& facts, const Wanted& wanted) {
  const Ours ports[] = {{"consul", 53, true},     {"consul", 8300, false},
                        {"consul", 8301, false},  {"consul", 8500, true},
                        {"dockerd", 2376, false}, {"dockerd", 2377, false},
                        {"dockerd", 7946, false}, {"docker-proxy", wanted.client_port, false}};
  for (const Listener& listener : facts.listeners) {
    const auto taken = std::find_if(std::begin(ports), std::end(ports), [&](const Ours& ours) {
      return in_the_way(listener, ours, wanted.address);
    });
    if (taken == std::end(ports)) continue;
    return Error{Code::Unavailable,
                 "port " + std::to_string(listener.port) + " on " + listener.address +
                     " is taken by " + (listener.program.empty() ? "a program" : listener.program) +
                     (listener.pid.empty() ? "" : ", pid " + listener.pid) + "; " +
                     std::string(taken->program) + " needs it",
                 Reason::PortInUse};
  }
  // A peer that is down later on must not hold this node back.
  if (facts.quorum_was_here) return Satisfied{};
  if (wanted.cluster_stands && hears_one(facts.tried)) return Satisfied{};
  if (const std::string silent = name_silent(facts.tried); !silent.empty()) {
    return Wait{.reason = Reason::PeerPortsUnreachable, .words = silent, .again = Duration(2'000)};
  }
  return Satisfied{};
}

}  // namespace skep::agent::reach
