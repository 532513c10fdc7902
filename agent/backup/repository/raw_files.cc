#include "agent/backup/repository/raw_files.h"

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "agent/backup/restic/errors.h"
#include "agent/backup/restic/snapshot_tags.h"
#include "common/ca_bundle.h"
#include "common/curl.h"
#include "common/files.h"
#include "common/json.h"
#include "common/reasons/backup.h"
#include "common/sha256.h"
#include "common/strings.h"

namespace skep::backup {
namespace {

constexpr Bytes kMaxRawFileSize = mib(16);
constexpr std::size_t kMaxListedFiles = 100'000;
constexpr Duration kRawRequestTimeout{60'000};

std::string variable(const std::map<std::string, Secret>& variables, const std::string& name) {
  return variables.contains(name) ? variables.at(name).reveal() : "";
}

/// An S3 location is s3:[SCHEME://]HOST/BUCKET[/PREFIX], and a REST location is rest:URL.
struct HttpLocation {
  std::string bucket;  // Its URL. For REST, that of the server's first directory.
  std::string prefix;  // Empty, or with a final slash.

  explicit HttpLocation(const std::string& location) {
    std::string url = trim(location.substr(location.find(':') + 1), "/") + "/";
    if (!contains(url, "://")) url.insert(0, "https://");
    const std::size_t host_end = url.find('/', url.find("://") + 3);
    const std::size_t bucket_end = std::min(url.find('/', host_end + 1), url.size() - 1);
    bucket = url.substr(0, bucket_end + 1);
    prefix = url.substr(bucket_end + 1);
  }

  std::string url_of(const std::string& path) const { return bucket + prefix + path; }
};

/// A signature covers the query, which must therefore be encoded in exactly this way.
std::string escape_query_value(const std::string& text) {
  const std::unique_ptr<char, decltype(&curl_free)> escaped(
      curl_easy_escape(nullptr, text.c_str(), 0), curl_free);
  return escaped ? escaped.get() : "";
}

/// Source: Amazon S3 API reference, "Authenticating Requests (AWS Signature Version 4)".
void add_s3_login(Curl& curl, const protocol::RepositoryAccess& access) {
  std::string region = variable(access.environment, "AWS_DEFAULT_REGION");
  if (region.empty() && contains(access.location, ".amazonaws.com"))
    region =
        text_between(access.location.substr(0, access.location.find(".amazonaws.com")), "s3.", "/");
  if (region.empty()) region = "us-east-1";
  curl.set(CURLOPT_AWS_SIGV4, "aws:amz:" + region + ":s3");
  curl.set(CURLOPT_USERNAME, variable(access.environment, "AWS_ACCESS_KEY_ID"));
  curl.set(CURLOPT_PASSWORD, variable(access.environment, "AWS_SECRET_ACCESS_KEY"));
  curl.add_header("x-amz-content-sha256: " + sha256(""));
  if (const std::string token = variable(access.environment, "AWS_SESSION_TOKEN"); !token.empty())
    curl.add_header("x-amz-security-token: " + token);
}

void add_rest_login(Curl& curl, const protocol::RepositoryAccess& access) {
  curl.set(CURLOPT_USERNAME, variable(access.environment, "RESTIC_REST_USERNAME"));
  curl.set(CURLOPT_PASSWORD, variable(access.environment, "RESTIC_REST_PASSWORD"));
  curl.add_header("Accept: application/vnd.x.restic.rest.v2");  // Its listings have sizes.
}

Result<std::vector<RawFile>> list_path(const std::string& directory) {
  ASSIGN_OR_RETURN(const auto names, list_directory(directory));
  std::vector<RawFile> files;
  for (const std::string& name : names.value_or(std::vector<std::string>{})) {
    std::error_code ec;
    const auto size = std::filesystem::file_size(directory + "/" + name, ec);
    if (!ec) files.push_back({name, {size}});
  }
  return files;
}

Error sftp_not_supported() {
  return {Code::Invalid, "Skep cannot reach single files over SFTP"};
}

}  // namespace

Result<std::string> RawFiles::request(const char* method, const std::string& url) const {
  const protocol::RepositoryAccess& access = settings_.backup.repository;
  std::string body;
  Curl curl;
  curl.prepare(url, "http,https", [&](std::string_view chunk) {
    body += chunk;
    return body.size() <= kMaxRawFileSize.count;
  });
  curl.set(CURLOPT_CUSTOMREQUEST, std::string(method));
  curl.set(CURLOPT_TIMEOUT_MS, kRawRequestTimeout);
  const auto& proxies = settings_.proxy_environment;
  curl.set(CURLOPT_PROXY,
           variable(proxies, url.starts_with("https") ? "https_proxy" : "http_proxy"));
  curl.set(CURLOPT_NOPROXY, variable(proxies, "no_proxy") + ",localhost,127.0.0.0/8");
  std::string ca = access.ca;
  curl_blob ca_blob{.data = ca.data(), .len = ca.size(), .flags = CURL_BLOB_NOCOPY};
  curl.set(CURLOPT_CAINFO, ca_bundle_path());
  if (!ca.empty()) curl_easy_setopt(curl.handle(), CURLOPT_CAINFO_BLOB, &ca_blob);
  location().starts_with("s3:") ? add_s3_login(curl, access) : add_rest_login(curl, access);

  const CURLcode code = curl.perform();
  if (code == CURLE_WRITE_ERROR) return Error{Code::Invalid, url + " is too large"};
  if (code != CURLE_OK)
    return repository_error(Reason::RepositoryUnreachable, {curl.describe(code)});
  if (curl.status() / 100 == 2) return body;
  const bool may_not_delete = curl.status() == 403 && std::string_view(method) == "DELETE";
  return repository_error(
      may_not_delete ? Reason::RepositoryAppendOnly : Reason::RepositoryFailed,
      {std::string(method) + " " + url + ": status " + std::to_string(curl.status())});
}

Result<std::vector<RawFile>> RawFiles::list(const std::string& directory) const {
  if (location().starts_with("sftp:")) return sftp_not_supported();
  auto files = location().starts_with('/')     ? list_path(location() + "/" + directory)
               : location().starts_with("s3:") ? list_s3(directory)
                                               : list_rest(directory);
  if (files) std::erase_if(*files, [](const RawFile& file) { return !is_snapshot_id(file.name); });
  return files;
}

Result<std::vector<RawFile>> RawFiles::list_rest(const std::string& directory) const {
  ASSIGN_OR_RETURN(const auto text,
                   request("GET", HttpLocation(location()).url_of(directory + "/")));
  ASSIGN_OR_RETURN(const auto listing, parse_json(text));
  std::vector<RawFile> files;
  for (const Json& entry : json_array(listing)) {
    // Without a size, a file must not look empty.
    if (!json_at(entry, "size").is_number()) continue;
    files.push_back(
        {json_string(entry, "name"), {static_cast<std::uint64_t>(json_int(entry, "size"))}});
  }
  return files;
}

Result<std::vector<RawFile>> RawFiles::list_s3(const std::string& directory) const {
  const HttpLocation server(location());
  const std::string prefix = server.prefix + directory + "/";
  const std::string query = "list-type=2&prefix=" + escape_query_value(prefix);
  std::vector<RawFile> files;
  for (std::string page; files.size() < kMaxListedFiles;) {
    ASSIGN_OR_RETURN(const auto listing, request("GET", server.bucket + "?" + page + query));
    constexpr std::string_view kEntry = "<Contents>";
    for (auto at = listing.find(kEntry); at != listing.npos; at = listing.find(kEntry, at + 1)) {
      const std::string entry =
          text_between(std::string_view(listing).substr(at), kEntry, "</Contents>");
      const auto size = parse_integer<std::uint64_t>(text_between(entry, "<Size>", "<"));
      if (size) files.push_back({text_between(entry, "<Key>" + prefix, "<"), {*size}});
    }
    const std::string token = text_between(listing, "<NextContinuationToken>", "<");
    if (token.empty()) break;
    page = "continuation-token=" + escape_query_value(token) + "&";
  }
  return files;
}

Result<std::string> RawFiles::read(const std::string& path) const {
  if (location().starts_with('/')) return read_required_file(location() + "/" + path);
  return request("GET", HttpLocation(location()).url_of(path));
}

Result<void> RawFiles::remove(const std::string& directory, const std::string& name) const {
  if (location().starts_with("sftp:")) return sftp_not_supported();
  const std::string path = directory + "/" + name;
  if (!set_aside_directory().empty()) {
    const auto content = read(path);
    if (!content && content.error().code != Code::Invalid) return content.error();
    if (content) {
      RETURN_IF_ERROR(replace_file(set_aside_directory() + "/" + path, *content, 0600));
    }
  }
  if (location().starts_with('/')) return remove_file(location() + "/" + path);
  RETURN_IF_ERROR(request("DELETE", HttpLocation(location()).url_of(path)));
  return {};
}

std::string RawFiles::set_aside_directory() const {
  return settings_.paths.spool.empty() ? "" : settings_.paths.spool + "/set-aside";
}

}  // namespace skep::backup
