#include "coordinator/providers/softlayer/keys.h"

#include <nlohmann/json.hpp>
#include <optional>

#include "common/json.h"

namespace skep::coordinator::softlayer {
namespace {

Result<std::optional<std::int64_t>> find_key(ApiClient& api, const std::string& fingerprint) {
  const Request request = list_keys();
  const ApiResponse response = api.call(request);
  if (!response.ok()) return to_error(response, request.action);
  const auto matches = [&](const Json& item) {
    return json_string(item, "fingerprint") == fingerprint;
  };
  if (matches(response.value)) return std::optional(json_int(response.value, "id"));
  for (const Json& item : json_array(response.value)) {
    if (matches(item)) return std::optional(json_int(item, "id"));
  }
  return std::optional<std::int64_t>{};
}

}  // namespace

Result<std::string> parse_fingerprint(const std::string& output) {
  constexpr std::string_view kPrefix = "MD5:";
  constexpr std::size_t kSize = 47;
  const auto at = output.find(kPrefix);
  std::string text = at == std::string::npos ? "" : output.substr(at + kPrefix.size(), kSize);
  const bool valid =
      text.size() == kSize && text.find_first_not_of("0123456789abcdef:") == std::string::npos;
  if (!valid) return Error{Code::Invalid, "ssh-keygen did not print an MD5 fingerprint"};
  return text;
}

Result<std::int64_t> ensure_key(ApiClient& api, OrderJournal& journal, const PublicKey& key,
                                const std::string& label) {
  ASSIGN_OR_RETURN(auto known, find_key(api, key.fingerprint));
  if (known) return *known;
  // Record ownership first, so that a crash cannot leave a key that we would never remove.
  RETURN_IF_ERROR(journal.record_key(key.fingerprint));
  const Request request = create_key(label, key.text);
  const ApiResponse response = api.call(request);
  if (response.ok() && json_int(response.value, "id") > 0) return json_int(response.value, "id");
  // The key may exist after all, from a retry of ours or from another client.
  auto retried = find_key(api, key.fingerprint);
  if (retried && *retried) return **retried;
  return to_error(response, request.action);
}

Result<void> remove_key(ApiClient& api, OrderJournal& journal, const std::string& fingerprint) {
  if (!journal.owns_key(fingerprint)) return {};
  ASSIGN_OR_RETURN(auto known, find_key(api, fingerprint));
  if (known) {
    const Request request = delete_key(*known);
    const ApiResponse response = api.call(request);
    if (!response.ok() && response.status != ApiStatus::NotFound)
      return to_error(response, request.action);
  }
  return journal.forget_key(fingerprint);
}

}  // namespace skep::coordinator::softlayer
