#include "coordinator/render/changes/guests.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/json.h"
#include "common/strings.h"
#include "coordinator/model/view/json_output.h"
#include "coordinator/render/changes/plan.h"

namespace skep::coordinator {
namespace {

std::string describe_usage(const GuestRow& guest) {
  if (!guest.inspection_error.empty())
    return "cannot inspect it: " + sanitize(guest.inspection_error);
  if (guest.usage.empty()) return "no agent, no claimed disk, no database";
  return sanitize(join(guest.usage, ", "));
}

std::string describe_guest_status(const GuestRow& guest) {
  if (!guest.inspection_error.empty()) return "may be in use; will not be cancelled";
  if (guest.usage.empty()) return "orphan: unused, but still billed";
  return "in use; will not be cancelled";
}

Json guest_json(const GuestRow& guest) {
  return Json{{"node", guest.node.value}, {"guest", guest.id}};
}

}  // namespace

std::string order_question(const std::vector<PlanLine>& lines, const Style& style) {
  return plan_lines_text(lines, style) +
         "\nThese servers are billed until you run `skep machine cancel`.";
}

std::string cancel_phrase(const std::string& cluster, const std::vector<GuestRow>& guests) {
  std::string text = "cancel";
  for (const GuestRow& guest : guests) text += " " + std::to_string(guest.id);
  return text + " of " + cluster;
}

std::string cancel_question(const std::vector<GuestRow>& guests) {
  std::string text;
  for (const GuestRow& guest : guests) {
    text += "  " + guest.node.value + "  " +
            (guest.gone
                 ? "guest " + std::to_string(guest.id) + " (already deleted; Skep will forget it)"
                 : sanitize(guest.description)) +
            "\n";
  }
  return text + "\nThis immediately cancels these servers and deletes all their data.";
}

std::string describe_cancelled(std::size_t guests) {
  return "Cancelled " + plural(guests, "guest") + ".";
}

std::string settle_question(const std::string& node) {
  return "The outcome of the order for " + node +
         " is unknown. Look it up in your provider's portal, then type\n  " + node +
         " was not bought\nor\n  " + node + " is guest ID\n> ";
}

std::vector<std::string> orphans_next_steps(const std::vector<GuestRow>& guests, bool has_ledger) {
  std::vector<std::string> fix;
  if (!std::ranges::all_of(guests, &GuestRow::is_orphan)) {
    fix.emplace_back(
        has_ledger
            ? "skep state adopt  # if the ledger is outdated; move .skep/ledger.db* away first"
            : "skep state adopt  # take over the running cluster");
  }
  if (std::ranges::any_of(guests, &GuestRow::is_orphan))
    fix.emplace_back("skep machine orphans --cancel");
  return fix;
}

std::string orphans_text(const std::string& cluster, const std::vector<GuestRow>& guests,
                         bool has_ledger) {
  std::string text =
      "Cluster " + cluster + " has " + plural(guests.size(), "untracked guest") + ":\n";
  for (const GuestRow& guest : guests) {
    text += "\n" + guest.node.value + ": " + sanitize(guest.description) + "\n" +
            labeled_text("Status", {describe_guest_status(guest)}, {}) +
            labeled_text("Evidence", {describe_usage(guest)}, {});
  }
  return text + "\nNothing was changed.\n" + next_steps(orphans_next_steps(guests, has_ledger));
}

Json guests_json(const std::string& command, const std::string& cluster, Utc at,
                 const std::vector<GuestRow>& guests, const std::string& message) {
  Json list = Json::array();
  for (const GuestRow& guest : guests) list.push_back(guest_json(guest));
  Json document = json_envelope(command, cluster, at);
  document["guests"] = std::move(list);
  document["message"] = message;
  return document;
}

Json orphans_json(const std::string& cluster, Utc at, const std::vector<GuestRow>& guests,
                  const std::string& message) {
  Json list = Json::array();
  for (const GuestRow& row : guests) {
    Json guest = guest_json(row);
    guest["orphan"] = row.is_orphan();
    guest["usage"] = row.usage;
    guest["evidence"] = describe_usage(row);
    guest["status"] = describe_guest_status(row);
    list.push_back(std::move(guest));
  }
  Json document = json_envelope("orphans", cluster, at);
  document["guests"] = std::move(list);
  document["message"] = message;
  return document;
}

}  // namespace skep::coordinator
