// skep orphans: guests that bear this cluster's mark and are in no ledger, and who lives in them.

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <thread>

#include "common/explanation.h"
#include "common/files.h"
#include "common/reason.h"
#include "coordinator/cli/cancellation.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/provider_factory.h"
#include "coordinator/cli/remote.h"
#include "coordinator/cli/state_directory.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/providers/softlayer/tenants.h"
#include "coordinator/ssh/ssh_installer.h"

namespace skep::coordinator {
namespace {

using softlayer::Doomed;

/// Who lives in a guest.  Whoever cannot look may not say that nobody does.
GuestLine look_into(const ClusterContext& context, const SoftLayerProvider& provider,
                    const Doomed& doomed) {
  GuestLine line = line_of(doomed);
  Machine machine = provider.machine_of(doomed.node, doomed.guest);
  if (machine.ssh_address.empty()) {
    line.not_looked = "it has no address yet";
    return line;
  }
  // A known_hosts file of its own: it is not the node that bears this name now.
  machine.node = NodeId("orphan-" + std::to_string(doomed.id));
  const auto ended =
      run_script(context, machine, softlayer::tenants_script(context.config.disk.mysql_path));
  if (auto removed = remove_file(install::known_hosts_path(context.folder, machine.node));
      !removed) {
    line.not_looked = removed.error().message;
    return line;
  }
  const auto tenants =
      ended ? softlayer::read_tenants(ended->out) : std::optional<std::vector<std::string>>{};
  if (tenants) line.tenants = *tenants;
  if (!tenants) line.not_looked = ended ? "its answer was cut short" : one_line(ended.error());
  return line;
}

/// All at once: one that does not answer takes its whole deadline.
std::vector<GuestLine> look_into_all(const ClusterContext& context,
                                     const SoftLayerProvider& provider,
                                     const std::vector<Doomed>& guests) {
  std::vector<GuestLine> lines(guests.size());
  {
    std::vector<std::jthread> looks;
    for (std::size_t i = 0; i < guests.size(); ++i) {
      looks.emplace_back([&, i] { lines[i] = look_into(context, provider, guests[i]); });
    }
  }
  return lines;
}

int told(const Invocation& invocation, const ClusterContext& context,
         const std::vector<GuestLine>& lines) {
  const std::string& cluster = context.config.cluster;
  const std::string none = "no guest bears the mark of " + cluster + " beside those in the ledger";
  if (invocation.json) {
    print_document(orphans_document(cluster, SystemClock().now().utc, lines,
                                    lines.empty() ? none : "nothing was changed"));
  } else {
    print(lines.empty() ? none + "\n" : orphans_text(cluster, lines, has_ledger(context)));
  }
  return 0;
}

/// Those that were empty at the first look and still are: the sentence took its time.
int cancel_empty(const Invocation& invocation, const OrphansOptions& options,
                 const ClusterContext& context, SoftLayerProvider& provider,
                 const std::vector<Doomed>& empty) {
  const std::string& cluster = context.config.cluster;
  if (const auto status = confirm_end(invocation, options.confirm, cluster, empty)) return *status;
  const std::vector<GuestLine> again = look_into_all(context, provider, empty);
  if (!std::ranges::all_of(again, &GuestLine::orphan)) {
    return refuse(invocation, cluster, Reason::MachineInUse,
                  "somebody lives in one of them by now, or it cannot be looked into; nothing was "
                  "cancelled",
                  {"skep orphans"});
  }
  if (auto ended = end_all(provider, empty); !ended) {
    return fail(invocation, cluster, ended.error(), {"skep orphans"});
  }
  return told_guests(invocation, cluster, empty, cancelled_words(empty.size()));
}

}  // namespace

int run_command(const Invocation& invocation, const OrphansOptions& options) {
  auto opened = load_context(invocation);
  if (const int* status = std::get_if<int>(&opened)) return *status;
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(opened);
  const std::string& cluster = context.config.cluster;
  auto taken = take_seat(invocation, context);
  if (const int* status = std::get_if<int>(&taken)) return *status;
  auto provider = make_softlayer(context);
  if (!provider) return fail(invocation, cluster, provider.error());
  const auto guests = (*provider)->cancellation().orphans();
  if (!guests) return fail(invocation, cluster, guests.error());
  const std::vector<GuestLine> lines = look_into_all(context, **provider, *guests);
  std::vector<Doomed> empty;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    if (lines[i].orphan()) empty.push_back((*guests)[i]);
  }
  if (!options.cancel || empty.empty()) return told(invocation, context, lines);
  return cancel_empty(invocation, options, context, **provider, empty);
}

}  // namespace skep::coordinator
