#include "coordinator/cluster/context_hosts.h"

#include <filesystem>

#include "common/explanation.h"
#include "common/files.h"
#include "common/reasons/commands.h"
#include "common/sha256.h"
#include "coordinator/cluster/applied_config.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/config/host_list.h"
#include "coordinator/config/hosts_from.h"
#include "coordinator/config/limits.h"
#include "coordinator/pki/account_store.h"

namespace skep::coordinator {
namespace {

std::string submitted_hosts_path(const ClusterContext& context) {
  return context.state_dir + "/hosts/submitted.json";
}

/// Returns "" if there are none.
std::string read_submitted_hosts(const ClusterContext& context) {
  const auto text = read_file(submitted_hosts_path(context), kMaxConfigSize);
  return text ? text->value_or("") : "";
}

}  // namespace

Result<ClusterContext> with_recorded_hosts(const ClusterContext& context, ConfigFindings* findings,
                                           const std::optional<options::FileSource>& option_files) {
  if (find_hosts_from(context.config) == nullptr) return context;
  // The submitted hosts may be those of an `up` that the operator has declined to confirm.
  std::error_code ec;
  const std::string list = std::filesystem::exists(applied_config_path(context), ec)
                               ? applied_host_list(context)
                               : read_submitted_hosts(context);
  if (!list.empty()) return with_hosts(context, list, findings, option_files);
  RETURN_IF_ERROR(check_state_access(context));
  return Error{Code::Invalid,
               context.file + " has `hosts_from`, but no `skep up` has applied its hosts yet",
               Reason::ConfigInvalid,
               {.fix = {"skep plan", "skep up"}}};
}

Result<void> submit_hosts(const ClusterContext& context) {
  const std::string list = config::split_config_text(context.text).host_list;
  if (list.empty() || !check_state_access(context)) return {};
  RETURN_IF_ERROR(create_state_directory(context));
  return store_copy(context.state_dir, submitted_hosts_path(context), list);
}

std::optional<std::string> find_submitted_hosts(const ClusterContext& context,
                                                const std::string& text,
                                                const std::string& digest) {
  const std::string written = config::split_config_text(text).written;
  for (const std::string& list :
       {std::string(), read_submitted_hosts(context), applied_host_list(context)}) {
    if (sha256(config::join_config_text({written, list})) == digest) return list;
  }
  return std::nullopt;
}

Result<ClusterContext> with_submitted_hosts(const ClusterContext& context,
                                            const std::string& digest, ConfigFindings* findings,
                                            const options::FileSource& option_files) {
  if (digest.empty() || find_hosts_from(context.config) == nullptr)
    return with_recorded_hosts(context, findings, option_files);
  const std::string list = find_submitted_hosts(context, context.text, digest).value_or("");
  if (!list.empty()) return with_hosts(context, list, findings, option_files);
  return refusal(Reason::ServiceConfigDiffers,
                 context.file + " or its hosts have changed since the request was made",
                 {.fix = {"Run the command again."}});
}

}  // namespace skep::coordinator
