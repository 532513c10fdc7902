#include "coordinator/providers/softlayer/config.h"

#include <algorithm>
#include <string_view>
#include <tuple>

namespace skep::coordinator {

bool GuestShape::same_as(const GuestShape& other) const {
  const auto tied = [](const GuestShape& item) {
    return std::tie(item.datacenter, item.flavor, item.cores, item.memory, item.os, item.image,
                    item.local_disks, item.boot_disk_gb, item.disks_gb, item.nic_mbps, item.hourly,
                    item.private_only, item.public_vlan, item.private_vlan);
  };
  return tied(*this) == tied(other);
}

namespace config {
namespace {

/// SoftLayer's largest disk. The provider checks the exact sizes against the catalog.
constexpr std::uint64_t kMaxDiskGb = 16'000;
/// Devices 2 to 5. Device 0 is the boot disk and device 1 is swap.
constexpr std::size_t kMaxDataDisks = 4;

/// Records the line of `key`, so that the later catalog check can point to it.
void record_line(Section& section, const std::string& key, std::map<std::string, int>& lines) {
  if (const Tree* value = section.find(key)) lines[key] = value->location.line;
}

/// Returns 25 for both "25GB" and "25GiB". Reports an error and returns 0 for an invalid size.
std::uint32_t read_gigabytes(Section& section, const Tree& value, const std::string& key) {
  std::string text;
  if (!section.read_scalar(value, section.full_key(key), text)) return 0;
  const auto bytes = parse_bytes(text);
  if (!bytes) {
    section.add_error(value, key, bytes.error().message);
    return 0;
  }
  constexpr std::uint64_t kGb = 1'000'000'000;
  const std::uint64_t unit = bytes->count % gib(1).count == 0 ? gib(1).count : kGb;
  const std::uint64_t count = bytes->count / unit;
  if (bytes->count % unit != 0 || count == 0 || count > kMaxDiskGb) {
    section.add_error(value, key,
                      text + " is not a valid disk size; use whole gigabytes up to 16000GB");
    return 0;
  }
  return static_cast<std::uint32_t>(count);
}

void read_disks(Section& section, GuestShape& shape) {
  if (const Tree* boot = section.find("boot_disk")) {
    shape.boot_disk_gb = read_gigabytes(section, *boot, "boot_disk");
  }
  const Tree* disks = section.find("disks");
  if (disks == nullptr) return;
  if (disks->kind != Tree::Kind::List || disks->items.empty() ||
      disks->items.size() > kMaxDataDisks) {
    section.add_error(*disks, "disks", "expected a list of one to four sizes, such as [100GB]");
    return;
  }
  shape.disks_gb.clear();
  for (const Tree& item : disks->items)
    shape.disks_gb.push_back(read_gigabytes(section, item, "disks"));
}

void check_size(Section& section, GuestShape& shape) {
  const Tree* flavor = section.find("flavor");
  for (const char* key : {"cores", "memory"}) {
    const Tree* other = section.find(key);
    if (other == nullptr) continue;
    if (flavor != nullptr)
      section.add_error(*other, key,
                        "cannot be combined with `flavor`, which sets cores and memory");
    if (flavor == nullptr) shape.flavor.clear();
  }
  if (const Tree* memory = section.find("memory");
      memory != nullptr && shape.memory.count % mib(1).count != 0) {
    section.add_error(*memory, "memory", "must be a whole number of MiB or GiB, such as 4GiB");
  }
}

void check_os(Section& section, GuestShape& shape) {
  const Tree* os = section.find("os");
  const Tree* image = section.find("image");
  if (os != nullptr && image != nullptr) {
    section.add_error(*image, "image", "cannot be combined with `os`; remove one of them");
  }
  // A node's own choice replaces the one that it inherits.
  if (os != nullptr && image == nullptr) shape.image.clear();
  if (image != nullptr && os == nullptr) shape.os.clear();
}

void check_vlans(Section& section, const GuestShape& shape) {
  if (shape.public_vlan != 0 && shape.private_vlan == 0) {
    const Tree* value = section.find("public_vlan");
    if (value != nullptr) {
      section.add_error(*value, "public_vlan", "requires `private_vlan` to be set too");
    }
  }
  if (shape.public_vlan != 0 && shape.private_only) {
    const Tree* value = section.find("private_only");
    if (value != nullptr)
      section.add_error(*value, "private_only", "cannot be combined with `public_vlan`");
  }
}

void read_credentials(Section section, const Settings& settings) {
  section.read_declared(settings);
  const Tree* file = section.find("file");
  const Tree* command = section.find("command");
  const Tree* environment = section.find("environment");
  int given = 0;
  for (const Tree* item : {file, command, environment}) given += item == nullptr ? 0 : 1;
  const Tree* first = file != nullptr ? file : command != nullptr ? command : environment;
  if (given > 1)
    section.add_error(*first, "", "set only one of `file`, `command` and `environment`");
  for (const char* key : {"user", "username", "api_key", "key", "password"}) {
    if (const Tree* value = section.find(key)) {
      section.add_error(
          *value, key,
          "credentials do not belong in this file; use `file`, `command` or `environment`");
    }
  }
  section.report_unknown_keys();
}

/// Returns whether `text` is a decimal number in JSON syntax, which "007" and "5." are not.
bool is_number(std::string_view text) {
  const auto digits = [](std::string_view section) {
    return !section.empty() && section.find_first_not_of("0123456789") == std::string_view::npos;
  };
  if (text.starts_with('-')) text.remove_prefix(1);
  const auto point = text.find('.');
  const std::string_view integer = text.substr(0, point);
  if (!digits(integer) || (integer.size() > 1 && integer.front() == '0')) return false;
  return point == std::string_view::npos || digits(text.substr(point + 1));
}

/// Converts a YAML scalar to JSON: numbers and booleans stay as they are, the rest is quoted.
std::string to_json_literal(const std::string& text) {
  if (text == "true" || text == "false" || is_number(text)) return text;
  std::string quoted = "\"";
  for (const char c : text) {
    if (c == '"' || c == '\\') quoted += '\\';
    quoted += c;
  }
  return quoted + '"';
}

void read_extra(Section& section, SoftLayerConfig& config) {
  const Tree* extra = section.find("extra");
  if (extra == nullptr) return;
  if (extra->kind != Tree::Kind::Map) {
    section.add_error(*extra, "extra",
                      "expected a map of order properties, such as {placementGroupId: 1234}");
    return;
  }
  for (const Entry& entry : extra->entries) {
    std::string text;
    if (!section.read_scalar(entry.value, section.full_key("extra." + entry.key), text)) continue;
    config.extra[entry.key] = to_json_literal(text);
    config.lines["extra." + entry.key] = entry.location.line;
  }
}

void read_route_check(Section& section, SoftLayerConfig& config) {
  const Tree* value = section.find("route_check");
  if (value == nullptr) return;
  config.route_check = parse_listen_address(value->text);
  if (config.route_check ? config.route_check->port == 0 : value->text != "off")
    section.add_error(*value, "route_check",
                      "expected ADDRESS:PORT, such as 10.0.80.11:53, or `off`");
}

void check_endpoints(Section& section) {
  for (const char* key : {"endpoint", "token_endpoint"}) {
    const Tree* value = section.find(key);
    if (value == nullptr) continue;
    const std::string& text = value->text;
    const bool name =
        std::string_view(key) == "endpoint" && (text == "public" || text == "private");
    // Every call carries the API key, so plain HTTP is allowed only to this computer.
    // With an "@", the address would be a user name for another host.
    const bool loopback =
        (text.starts_with("http://127.0.0.1:") || text.starts_with("http://127.0.0.1/")) &&
        text.find('@') == std::string::npos;
    const bool url = text.starts_with("https://") || loopback;
    if (!name && !url) {
      section.add_error(*value, key,
                        "\"" + text + "\" is not an https:// URL" +
                            (std::string_view(key) == "endpoint" ? ", `public` or `private`" : ""));
    }
  }
}

}  // namespace

void read_guest(Section& section, GuestShape& shape) {
  const Settings settings = guest_settings(shape);
  for (const Setting& setting : settings) record_line(section, last_key(setting.key), shape.lines);
  section.read_declared(settings, "softlayer");
  check_size(section, shape);
  check_os(section, shape);
  read_disks(section, shape);
  check_vlans(section, shape);
}

void read_softlayer(Section section, Config& config) {
  SoftLayerConfig& softlayer = softlayer_config(config);
  for (const char* key : {"domain", "credentials", "endpoint", "ssh_key", "user_data",
                          "post_install", "ssh_over", "tags"}) {
    record_line(section, key, softlayer.lines);
  }
  read_guest(section, softlayer.shape);
  const Settings settings = softlayer_settings(softlayer);
  section.read_declared(settings);
  read_credentials(section.section("credentials"), settings);
  check_endpoints(section);
  if (const Tree* script = section.find("post_install");
      script != nullptr && !softlayer.post_install.starts_with("https://")) {
    section.add_error(*script, "post_install", "must be an https:// URL");
  }
  read_route_check(section, softlayer);
  read_extra(section, softlayer);
  section.report_unknown_keys();
}

void check_softlayer(Diagnostics& errors, const Config& config) {
  const SoftLayerConfig& softlayer = softlayer_config(config);
  const auto line = [&](const char* key) {
    const auto found = softlayer.lines.find(key);
    return Location{.line = found == softlayer.lines.end() ? 1 : found->second, .column = 1};
  };
  const auto add_error = [&](const char* key, const std::string& message) {
    errors.add(line(key), std::string("softlayer.") + key, message);
  };
  if (softlayer.domain.empty()) {
    add_error("domain", "missing; set the guests' DNS domain, such as example.com");
  } else if (softlayer.domain.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-.") !=
             std::string::npos) {
    add_error("domain",
              "\"" + softlayer.domain + "\" is not a lower-case domain name such as example.com");
  }
  const CredentialSource& credentials = softlayer.credentials;
  if (credentials.file.empty() && credentials.command.empty() && !credentials.environment) {
    add_error("credentials", "missing; use {file: ~/.softlayer} or {environment: true}");
  }
  if (softlayer.ssh_over_public && !softlayer.trust_first_use) {
    add_error("ssh_over",
              "a new guest's host key cannot be verified over the public network; "
              "use `private`, or accept the risk with `trust_first_use: true`");
  }
  if (softlayer.ssh_over_public && softlayer.shape.private_only) {
    add_error("ssh_over", "cannot be `public`: with `private_only`, guests have no public address");
  }
  const PriceLimit& limit = config.auto_replace.max_price;
  const auto is_billed_alike = [&](const NodeConfig& node) {
    return guest_shape(node).hourly == limit.hourly;
  };
  if (limit.amount != 0 && std::ranges::none_of(config.nodes, is_billed_alike)) {
    errors.add(Location{}, "auto_replace.max_price",
               std::string("the guests are billed by the ") + (limit.hourly ? "month" : "hour"));
  }
  for (const std::string& tag : softlayer.tags) {
    const bool valid = !tag.empty() && tag.find_first_not_of(
                                           "abcdefghijklmnopqrstuvwxyz0123456789"
                                           "-_.: ") == std::string::npos;
    if (!valid)
      add_error("tags",
                "\"" + tag + "\" is not a valid tag (lower-case letters, digits, spaces and -_.:)");
  }
  for (const NodeConfig& node : config.nodes) {
    if (!guest_shape(node).datacenter.empty()) continue;
    add_error("datacenter", "missing; set the datacenter to order in, such as tor01");
    break;
  }
}

}  // namespace config
}  // namespace skep::coordinator
