#include "protocol/report/uninstall_report.h"

#include <nlohmann/json.hpp>

#include "common/json.h"
#include "common/reasons/commands.h"

namespace skep::protocol {

std::string encode_uninstall_result(const Result<UninstallReport>& result) {
  if (result) {
    return dump_json({{"uninstalled", true},
                      {"kept_disk", result->kept_disk},
                      {"erased_disk", result->erased_disk},
                      {"mount_command", result->mount_command},
                      {"data_path", result->data_path},
                      {"kept_packages", result->kept_packages}});
  }
  const Error& error = result.error();
  return dump_json({{"uninstalled", false},
                    {"refused", error.code == Code::Refused},
                    {"message", error.message},
                    {"reason", to_string(error.reason)},
                    {"cause", error.explanation.cause},
                    {"evidence", error.explanation.evidence},
                    {"fix", error.explanation.fix}});
}

Result<UninstallReport> decode_uninstall_result(std::string_view line) {
  const Json json = parse_json(line).value_or(Json());
  if (!json_at(json, "uninstalled").is_boolean())
    return Error{Code::Corrupt, "the uninstaller ended without a result", Reason::UninstallFailed};
  if (json_bool(json, "uninstalled")) {
    return UninstallReport{.kept_disk = json_string(json, "kept_disk"),
                           .erased_disk = json_string(json, "erased_disk"),
                           .mount_command = json_string(json, "mount_command"),
                           .data_path = json_string(json, "data_path"),
                           .kept_packages = json_strings(json, "kept_packages")};
  }
  return Error{json_bool(json, "refused") ? Code::Refused : Code::Unavailable,
               json_string(json, "message"),
               parse_reason(json_string(json, "reason")).value_or(Reason::UninstallFailed),
               {.cause = json_string(json, "cause"),
                .evidence = json_strings(json, "evidence"),
                .fix = json_strings(json, "fix")}};
}

}  // namespace skep::protocol
