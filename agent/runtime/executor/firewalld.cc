#include "agent/runtime/executor/firewalld.h"

#include <ifaddrs.h>
#include <netinet/in.h>
#include <sdbus-c++/sdbus-c++.h>

#include <memory>
#include <type_traits>

#include "agent/runtime/dbus.h"
#include "common/ipv4.h"
#include "common/processes.h"
#include "common/strings.h"

namespace skep::agent::executor {
namespace {

using Strings = std::vector<std::string>;

constexpr const char* kFirewalldName = "org.fedoraproject.FirewallD1";
constexpr const char* kFirewalldPath = "/org/fedoraproject/FirewallD1";
/// firewalld does not answer during a reload, which takes a few seconds.
constexpr std::chrono::seconds kFirewalldTimeout{10};
/// The exit status of firewall-offline-cmd for a zone that does not exist.
constexpr int kInvalidZone = 112;

/// Returns the name of the interface that has `address`, or "".
std::string interface_with(const std::string& address) {
  ifaddrs* first = nullptr;
  if (::getifaddrs(&first) != 0) return "";
  const std::unique_ptr<ifaddrs, void (*)(ifaddrs*)> owner(first, ::freeifaddrs);
  for (const ifaddrs* entry = first; entry != nullptr; entry = entry->ifa_next) {
    if (entry->ifa_addr == nullptr || entry->ifa_addr->sa_family != AF_INET) continue;
    const in_addr own = reinterpret_cast<const sockaddr_in*>(entry->ifa_addr)->sin_addr;
    if (ntohl(own.s_addr) == parse_ipv4(address)) return split(entry->ifa_name, ':').front();
  }
  return "";
}

/// Returns the lines of output, or none if firewalld or the zone has been removed.
Result<Strings> run_offline_command(const std::string& zone, const Strings& options) {
  Command command;
  command.argv = {"firewall-offline-cmd", "--zone=" + zone};
  command.argv.insert(command.argv.end(), options.begin(), options.end());
  command.timeout = kFirewalldTimeout;
  const auto result = run(command);
  if (result ? result->status == kInvalidZone : result.error().code == Code::NotFound)
    return Strings{};
  if (!result) return result.error();
  if (result->status != 0) return Error{Code::Unavailable, trim(result->err)};
  return split_lines(trim(result->out));
}

/// A connection for one operation. All methods throw sdbus::Error.
class Firewalld {
 public:
  /// Asks the bus, because a call to firewalld itself could start it.
  bool is_running() {
    bool running = false;
    dbus::make_proxy(*bus_, "org.freedesktop.DBus", "/org/freedesktop/DBus")
        ->callMethod("NameHasOwner")
        .onInterface("org.freedesktop.DBus")
        .withArguments(std::string(kFirewalldName))
        .storeResultsTo(running);
    return running;
  }

  FirewalldStatus inspect(const std::string& interface, std::set<std::string> zones) {
    using ActiveZones = std::map<std::string, std::map<std::string, Strings>>;
    FirewalldStatus status{.running = true,
                           .zone = call<std::string>(kFirewalldPath, "", "getDefaultZone")};
    for (auto& [zone, bound] : call<ActiveZones>(kFirewalldPath, ".zone", "getActiveZones")) {
      if (contains(bound["interfaces"], interface)) status.zone = zone;
      status.sources[zone] = bound["sources"];
      zones.insert(zone);
    }
    zones.insert(status.zone);
    for (const std::string& zone : call<Strings>(kFirewalldPath, ".zone", "getZones")) {
      if (!zones.contains(zone)) continue;
      for (const std::string& text : runtime_rules(zone)) status.runtime.push_back({zone, text});
      for (const std::string& text : saved_rules(zone)) status.permanent.push_back({zone, text});
    }
    return status;
  }

  void change_zone(const std::string& zone, const ChangeFirewalld& change) {
    const Strings in_force = runtime_rules(zone);
    Strings saved = saved_rules(zone);
    for (const RichRule& rule : change.add) {
      if (rule.zone != zone) continue;
      if (!contains(saved, rule.text)) saved.push_back(rule.text);
      if (!contains(in_force, rule.text))
        call<void>(kFirewalldPath, ".zone", "addRichRule", zone, rule.text, /*timeout=*/0);
    }
    for (const RichRule& rule : change.remove) {
      if (rule.zone != zone) continue;
      std::erase(saved, rule.text);
      if (contains(in_force, rule.text))
        call<void>(kFirewalldPath, ".zone", "removeRichRule", zone, rule.text);
    }
    call<void>(config_path(zone), ".config.zone", "setRichRules", saved);
  }

 private:
  /// `suffix` completes the name of the interface.
  template <typename Reply, typename... Arguments>
  Reply call(const std::string& path, const std::string& suffix, const std::string& method,
             const Arguments&... arguments) {
    const std::string interface = kFirewalldName + suffix;
    const auto proxy = dbus::make_proxy(*bus_, kFirewalldName, path);
    auto invoker = proxy->callMethod(method);
    invoker.onInterface(interface).withTimeout(kFirewalldTimeout).withArguments(arguments...);
    if constexpr (std::is_void_v<Reply>) {
      invoker.storeResultsTo();
    } else {
      Reply reply;
      invoker.storeResultsTo(reply);
      return reply;
    }
  }

  sdbus::ObjectPath config_path(const std::string& zone) {
    return call<sdbus::ObjectPath>(std::string(kFirewalldPath) + "/config", ".config",
                                   "getZoneByName", zone);
  }
  Strings runtime_rules(const std::string& zone) {
    return call<Strings>(kFirewalldPath, ".zone", "getRichRules", zone);
  }
  Strings saved_rules(const std::string& zone) {
    return call<Strings>(config_path(zone), ".config.zone", "getRichRules");
  }

  std::unique_ptr<sdbus::IConnection> bus_ = sdbus::createSystemBusConnection();
};

}  // namespace

Result<FirewalldStatus> inspect_firewalld(const InspectFirewalld& probe) try {
  if (Firewalld firewalld; firewalld.is_running()) {
    const std::string interface = interface_with(probe.address);
    if (interface.empty())
      return Error{Code::Unavailable, "no interface has the address " + probe.address};
    return firewalld.inspect(interface, probe.zones);
  }
  FirewalldStatus status;
  for (const std::string& zone : probe.zones) {
    ASSIGN_OR_RETURN(const auto rules, run_offline_command(zone, {"--list-rich-rules"}));
    for (const std::string& text : rules) status.permanent.push_back({zone, text});
  }
  return status;
} catch (const sdbus::Error& error) {
  return Error{Code::Unavailable, error.getMessage()};
}

Result<void> change_firewalld(const ChangeFirewalld& change) try {
  std::map<std::string, Strings> offline_options;  // For each affected zone.
  for (const RichRule& rule : change.add) offline_options.try_emplace(rule.zone);
  for (const RichRule& rule : change.remove)
    offline_options[rule.zone].push_back("--remove-rich-rule=" + rule.text);
  Firewalld firewalld;
  for (const auto& [zone, options] : offline_options) {
    if (firewalld.is_running()) {
      firewalld.change_zone(zone, change);
    } else if (!change.add.empty()) {
      return Error{Code::Unavailable, "firewalld has stopped"};
    } else if (const auto removed = run_offline_command(zone, options); !removed) {
      return removed.error();
    }
  }
  return {};
} catch (const sdbus::Error& error) {
  return Error{Code::Unavailable, error.getMessage()};
}

}  // namespace skep::agent::executor
