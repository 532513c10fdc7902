// Observes /etc/resolv.conf, its backup and the other programs that write it.

#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "agent/effects/effect.h"
#include "common/result.h"

namespace skep::agent::resolv {

/// The relevant parts of a resolv.conf(5).
struct Resolvers {
  std::vector<std::string> servers;
  std::vector<std::string> search;
};

struct Facts {
  std::string current;                  // The contents of resolv.conf. Empty if it is missing.
  std::optional<std::string> link;      // Its target, if it is a symbolic link.
  std::optional<std::string> original;  // The backup of the text that Skep replaced.
  std::optional<std::string> original_link;
  std::string resolved;                     // systemd-resolved's list of upstream servers.
  bool network_manager = false;             // NetworkManager is running.
  std::optional<std::string> manager_file;  // Skep's NetworkManager drop-in.
  std::string manager_mode;                 // NetworkManager's DNS mode: "none", "default"
  bool dhclient = false;                    // dhclient's hook directory exists.
  bool has_dhclient_hook = false;
};

struct Paths {
  const char* current = "/etc/resolv.conf";
  const char* original = "/var/lib/skep/undo/resolv.conf";
  const char* original_link = "/var/lib/skep/undo/resolv.link";
  const char* manager = "/etc/NetworkManager/conf.d/90-skep.conf";
  const char* dhclient = "/etc/dhcp/dhclient-enter-hooks.d/skep";
};

/// The first line of Skep's resolv.conf, by which the agent recognizes it.
constexpr std::string_view kHeaderLine =
    "# Written by Skep; the original is saved in /var/lib/skep/undo.";

std::vector<Effect> probes();
/// Queries NetworkManager's DNS mode if it is running.
std::vector<Effect> follow_up_probes(std::span<const EffectResult> results);
Result<Facts> read(std::span<const EffectResult> results);
Resolvers parse_resolvers(std::string_view text);

}  // namespace skep::agent::resolv
