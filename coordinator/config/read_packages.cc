// Reads the keys that say which packages the nodes get, and from where.

#include <algorithm>
#include <cctype>
#include <string_view>

#include "common/strings.h"
#include "coordinator/config/readers.h"

namespace skep::coordinator::config {
namespace {

bool is_alphanumeric_or(std::string_view punctuation, const std::string& text) {
  return !text.empty() && std::ranges::all_of(text, [&](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || contains(punctuation, {&c, 1});
  });
}

/// apt would take a leading hyphen for an option, and a trailing one for a removal.
bool is_package_name(const std::string& text) {
  return is_alphanumeric_or("+._-", text) && !text.starts_with('-') && !text.ends_with('-');
}

bool is_proxy_exception(const std::string& text) {
  return is_alphanumeric_or("./:_-", text);
}

bool is_download_url(const std::string& text) {
  return is_alphanumeric_or("/:@%+=&?!,._~-", text) && !text.ends_with("//") &&
         (text.starts_with("http://") || text.starts_with("https://"));
}

bool is_system_name(const std::string& text) {
  const std::size_t digit = text.find_first_of("0123456789");
  const std::string family = text.substr(0, digit);
  if (family == "ubuntu") return contains(text, ".");
  return (family == "el" || family == "debian") && is_digits(text.substr(family.size()));
}

void add_engine_version(Section& engine, const std::string& system, const Tree& value,
                        Config& config) {
  std::string version;
  if (!engine.read_scalar(value, engine.full_key("version"), version)) return;
  const auto numbers = split(version + ".", '.');
  if (numbers.size() > 3 || !std::ranges::all_of(numbers, is_digits)) {
    engine.add_error(value, "version",
                     "\"" + version + "\" is not a Docker version such as 27.5.1, 27.5 or 27");
    return;
  }
  if (config.swarm == protocol::SwarmKind::Classic && protocol::is_too_new_for_classic(version)) {
    engine.add_error(value, "version",
                     "`swarm: classic` needs Docker 20.10 or older, which is out of support; " +
                         version + " has only swarm mode");
  }
  config.packages.engine_versions.push_back({system, version});
}

/// These URLs end up in files that every user of a node can read, so they must not have a login.
void read_repository_url(Section& engine, const std::string& key, std::string& out) {
  const Tree* value = engine.find(key);
  std::string url;
  if (value == nullptr || !engine.read_scalar(*value, engine.full_key(key), url)) return;
  const bool is_file = url.starts_with("file:///") && is_alphanumeric_or("/:._-", url);
  if (contains(url, "@") || !(is_file || is_download_url(url))) {
    engine.add_error(*value, key, "must be an http, https or file URL without a login");
    return;
  }
  out = trim(url, "/");
}

}  // namespace

void read_engine_source(Section& engine, Config& config) {
  protocol::PackagesSpec& packages = config.packages;
  if (const Tree* version = engine.find("version")) {
    if (version->kind != Tree::Kind::Map) add_engine_version(engine, "", *version, config);
    for (const Entry& entry : version->entries) {
      add_engine_version(engine, entry.key, entry.value, config);
      if (is_system_name(entry.key)) continue;
      engine.add_error(
          entry.value, "version",
          "\"" + entry.key + "\" is not a system such as el9, debian13 or ubuntu24.04");
    }
  }
  read_repository_url(engine, "repository", packages.engine_repository);
  read_repository_url(engine, "repository_key", packages.engine_repository_key);
  for (const char* system : {"centos", "rhel", "debian", "ubuntu"}) {
    const std::size_t at = packages.engine_repository.find(std::string("/linux/") + system);
    if (at == std::string::npos) continue;
    engine.add_error(*engine.find("repository"), "repository",
                     "Skep adds the path for each host's system; use " +
                         packages.engine_repository.substr(0, at));
  }
}

void read_packages(Section section, Config& config) {
  section.read_declared(package_settings(config));
  read_validated_list(section, "extra", config.packages.extra, is_package_name,
                      "is not a package name such as htop");
  section.report_unknown_keys();
}

void read_http_proxy(Section section, Config& config) {
  section.read_declared(package_settings(config));
  const Tree* value = section.find("url");
  std::string url;
  if (value != nullptr && section.read_scalar(*value, section.full_key("url"), url)) {
    if (!is_download_url(url) || std::ranges::count(url, '@') > 1) {
      section.add_error(*value, "url",
                        "must be a URL such as http://proxy.example.com:3128, in which special "
                        "characters of a login are percent-encoded");
    }
    config.http_proxy.url = Secret(url);
  }
  read_validated_list(section, "no_proxy", config.http_proxy.no_proxy, is_proxy_exception,
                      "is not a host name, domain, address or subnet");
  section.report_unknown_keys();
}

}  // namespace skep::coordinator::config
