#include "agent/clients/docker.h"

#include <array>
#include <chrono>
#include <cstdio>
#include <nlohmann/json.hpp>

#include "agent/effects/results.h"

namespace skep::agent::docker {
namespace {

// Longer than Docker's own 20 s timeout for attaching to an overlay network.
constexpr Duration kStartTimeout{45'000};
constexpr Duration kRemoveTimeout{30'000};
// After the grace period, Docker needs time to kill the container and respond.
constexpr Duration kStopMargin{15'000};
constexpr std::size_t kDateTimeLength = 19;  // "2026-11-24T02:23:21"

nlohmann::json host_config(const ContainerSpec& spec) {
  nlohmann::json mounts = nlohmann::json::array();
  for (const Mount& mount : spec.mounts) {
    mounts.push_back({{"Type", "bind"},
                      {"Source", mount.source},
                      {"Target", mount.target},
                      {"ReadOnly", mount.read_only}});
  }
  nlohmann::json ports = nlohmann::json::object();
  for (const PublishedPort& entry : spec.published) {
    ports[std::to_string(entry.container_port) + "/tcp"] = nlohmann::json::array(
        {{{"HostIp", entry.address}, {"HostPort", std::to_string(entry.port)}}});
  }
  nlohmann::json config{{"NetworkMode", spec.network},
                        {"RestartPolicy", {{"Name", spec.restart_always ? "always" : "no"}}},
                        {"PortBindings", ports},
                        {"Mounts", mounts},
                        {"CapDrop", nlohmann::json::array({"ALL"})},
                        {"SecurityOpt", nlohmann::json::array({"no-new-privileges"})}};
  // With `selinux-enabled`, a confined container could not use what it shares with the agent.
  if (!spec.mounts.empty()) config["SecurityOpt"].push_back("label=disable");
  if (!spec.capabilities.empty()) config["CapAdd"] = spec.capabilities;
  if (!spec.sysctls.empty()) config["Sysctls"] = spec.sysctls;
  return config;
}

/// Docker reports its system time in the host's zone ("+02:00"), but container times in UTC.
std::int64_t utc_offset_seconds(std::string_view time) {
  const std::size_t at = time.find_first_of("+-", kDateTimeLength);
  int hours = 0;
  int minutes = 0;
  if (at == std::string_view::npos) return 0;
  const std::string zone(time.substr(at + 1));
  if (std::sscanf(zone.c_str(), "%2d:%2d", &hours, &minutes) != 2) return 0;
  const std::int64_t offset = std::int64_t{hours} * 3'600 + std::int64_t{minutes} * 60;
  return time[at] == '-' ? -offset : offset;
}

std::optional<std::int64_t> parse_timestamp(std::string_view time) {
  int year = 0;
  unsigned month = 0;
  unsigned day = 0;
  int hour = 0;
  int minute = 0;
  int second = 0;
  const std::string copy(time.substr(0, kDateTimeLength));
  if (std::sscanf(copy.c_str(), "%4d-%2u-%2uT%2d:%2d:%2d", &year, &month, &day, &hour, &minute,
                  &second) != 6) {
    return std::nullopt;
  }
  const std::chrono::sys_days date =
      std::chrono::year(year) / std::chrono::month(month) / std::chrono::day(day);
  return std::int64_t{date.time_since_epoch().count()} * 86'400 + std::int64_t{hour} * 3'600 +
         std::int64_t{minute} * 60 + second - utc_offset_seconds(time);
}

}  // namespace

bool Container::failed() const {
  // Docker records this code for a container that was running when the daemon or host died.
  constexpr int kDaemonDiedExitCode = 255;
  return status == "exited" && exit_code != 0 && exit_code != kDaemonDiedExitCode &&
         !finished_at.empty();
}

std::string Container::unexpected_address(const std::string& network,
                                          const std::string& address) const {
  const auto found = addresses.find(network);
  return found == addresses.end() || found->second == address ? "" : found->second;
}

std::string Container::config() const {
  const auto found = labels.find(std::string(kConfigLabel));
  return found == labels.end() ? "" : found->second;
}

std::string create_body(const ContainerSpec& spec) {
  nlohmann::json body{
      {"Image", spec.image}, {"Labels", spec.labels}, {"StopTimeout", spec.stop_seconds}};
  body["User"] = std::to_string(spec.user) + ":" + std::to_string(spec.user);
  if (!spec.entrypoint.empty()) body["Entrypoint"] = spec.entrypoint;
  if (!spec.command.empty()) body["Cmd"] = spec.command;
  if (!spec.environment.empty()) body["Env"] = spec.environment;
  if (!spec.hostname.empty()) body["Hostname"] = spec.hostname;
  if (!spec.stop_signal.empty()) body["StopSignal"] = spec.stop_signal;
  for (const PublishedPort& entry : spec.published) {
    body["ExposedPorts"][std::to_string(entry.container_port) + "/tcp"] = nlohmann::json::object();
  }
  body["HostConfig"] = host_config(spec);
  if (!spec.address.empty()) {
    body["NetworkingConfig"]["EndpointsConfig"][spec.network]["IPAMConfig"]["IPv4Address"] =
        spec.address;
  }
  return body.dump();
}

CallDocker with_file_limit(CallDocker call, std::uint64_t limit) {
  if (!call.path.starts_with("/containers/create?")) return call;
  auto body = nlohmann::json::parse(call.body);
  body["HostConfig"]["Ulimits"].push_back({{"Name", "nofile"}, {"Soft", limit}, {"Hard", limit}});
  call.body = body.dump();
  return call;
}

CallDocker inspect_container(const std::string& name) {
  return {.method = "GET", .path = "/containers/" + name + "/json"};
}

CallDocker get_info() {
  return {.method = "GET", .path = "/info"};
}

CallDocker inspect_network(const std::string& name) {
  return {.method = "GET", .path = "/networks/" + name};
}

CallDocker get_logs(const std::string& name, std::uint32_t lines) {
  return {.method = "GET",
          .path = "/containers/" + name +
                  "/logs?stdout=1&stderr=1&timestamps=1&tail=" + std::to_string(lines)};
}

CallDocker create_container(const std::string& name, const ContainerSpec& spec) {
  return {.method = "POST",
          .path = "/containers/create?name=" + name,
          .body = create_body(spec),
          .timeout = kStartTimeout};
}

CallDocker start_container(const std::string& name) {
  return {.method = "POST",
          .path = "/containers/" + name + "/start",
          .body = "",
          .timeout = kStartTimeout};
}

CallDocker stop_container(const std::string& name, std::uint32_t grace_seconds) {
  return {.method = "POST",
          .path = "/containers/" + name + "/stop?t=" + std::to_string(grace_seconds),
          .body = "",
          .timeout = std::chrono::seconds(grace_seconds) + kStopMargin};
}

CallDocker request_stop(const std::string& name, Duration wait) {
  return {
      .method = "POST", .path = "/containers/" + name + "/stop?t=-1", .body = "", .timeout = wait};
}

CallDocker kill_container(const std::string& name) {
  return {.method = "POST",
          .path = "/containers/" + name + "/kill",
          .body = "",
          .timeout = kRemoveTimeout};
}

CallDocker remove_container(const std::string& name) {
  return {.method = "DELETE",
          .path = "/containers/" + name + "?force=true",
          .body = "",
          .timeout = kRemoveTimeout};
}

CallDocker disconnect_endpoint(const std::string& network, const std::string& name) {
  return {.method = "POST",
          .path = "/networks/" + network + "/disconnect",
          .body = nlohmann::json{{"Container", name}, {"Force", true}}.dump(),
          .timeout = kRemoveTimeout};
}

bool has_network_error(const Container& container) {
  if (container.running() || container.error.empty()) return false;
  return container.error.find("network") != std::string::npos ||
         container.error.find("endpoint") != std::string::npos;
}

std::optional<std::int64_t> seconds_between(std::string_view earlier, std::string_view later) {
  const auto from = parse_timestamp(earlier);
  const auto to = parse_timestamp(later);
  if (!from || !to) return std::nullopt;
  return *to - *from;
}

std::string fingerprint(std::string_view text) {
  std::uint64_t hash = 14'695'981'039'346'656'037U;
  for (const char c : text) hash = (hash ^ static_cast<unsigned char>(c)) * 1'099'511'628'211U;
  std::array<char, 17> hex{};
  std::snprintf(hex.data(), hex.size(), "%016llx", static_cast<unsigned long long>(hash));
  return hex.data();
}

std::string url_encode(std::string_view text) {
  constexpr std::string_view kUnreserved =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~";
  std::string out;
  for (const char c : text) {
    if (kUnreserved.find(c) != std::string_view::npos) {
      out += c;
      continue;
    }
    std::array<char, 4> hex{};
    std::snprintf(hex.data(), hex.size(), "%%%02X", static_cast<unsigned>(c) & 0xFFU);
    out += hex.data();
  }
  return out;
}

std::pair<std::string, std::string> name_and_tag(const std::string& image) {
  if (image.find('@') != std::string::npos) return {image, ""};
  const std::size_t colon = image.rfind(':');
  const std::size_t slash = image.rfind('/');
  if (colon == std::string::npos || (slash != std::string::npos && colon < slash)) {
    return {image, "latest"};
  }
  return {image.substr(0, colon), image.substr(colon + 1)};
}

}  // namespace skep::agent::docker
