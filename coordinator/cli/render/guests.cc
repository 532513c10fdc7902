#include "coordinator/cli/render/guests.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/json.h"
#include "common/strings.h"
#include "coordinator/cli/render/plan.h"
#include "coordinator/model/json_output.h"

namespace skep::coordinator {
namespace {

std::string counted_guests(std::size_t number) {
  return plural(number, "guest");
}

std::string describe_usage(const GuestRow& guest) {
  if (!guest.inspection_error.empty()) return "nobody could look into it: " + sanitize(guest.inspection_error);
  if (guest.usage.empty()) return "no agent, no claimed disk, no database";
  return sanitize(join(guest.usage, ", "));
}

std::string describe_guest_status(const GuestRow& guest) {
  if (!guest.inspection_error.empty()) return "it may be the live cluster: not offered";
  if (guest.usage.empty()) return "an orphan: billed, and for nothing";
  return "the live cluster, and no orphan: never cancelled here";
}

Json guest_json(const GuestRow& guest) {
  return Json{{"node", guest.node.value}, {"guest", guest.id}};
}

}  // namespace

std::string order_question(const std::vector<PlanLine>& lines, const Style& style) {
  return plan_lines_text(lines, style) +
         "\nThese guests are billed from their order until `skep cancel`.";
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
            (guest.gone ? "guest " + std::to_string(guest.id) + ", gone already: forgotten"
                      : sanitize(guest.description)) +
            "\n";
  }
  return text + "\nThey end at once, with every row on them.";
}

std::string describe_cancelled(std::size_t guests) {
  return counted_guests(guests) + (guests == 1 ? " is" : " are") + " cancelled and billed no more";
}

std::string settle_question(const std::string& node) {
  return "Of the order of " + node +
         " nobody knows what became. Look at the orders and guests of the account, then type\n  " +
         node + " was not bought\nor\n  " + node + " is guest NUMBER\n> ";
}

std::vector<std::string> orphans_next_steps(const std::vector<GuestRow>& guests, bool has_ledger) {
  std::vector<std::string> fix;
  if (!std::ranges::all_of(guests, &GuestRow::is_orphan)) {
    fix.emplace_back(has_ledger ? "skep adopt   (where this ledger is an older one: set aside "
                               ".skep/ledger.db* first)"
                             : "skep adopt   (takes the live cluster over)");
  }
  if (std::ranges::any_of(guests, &GuestRow::is_orphan)) fix.emplace_back("skep orphans --cancel");
  return fix;
}

std::string orphans_text(const std::string& cluster, const std::vector<GuestRow>& guests,
                         bool has_ledger) {
  std::string text = cluster + "  " + counted_guests(guests.size()) +
                     (guests.size() == 1 ? " bears its mark and is" : " bear its mark and are") +
                     " in no ledger\n";
  for (const GuestRow& guest : guests) {
    const std::string head = "  " + guest.node.value + "  ";
    const std::string indent(head.size(), ' ');
    text += "\n" + head + sanitize(guest.description) + "\n" + indent + "seen   " + describe_usage(guest) + "\n" +
            indent + "means  " + describe_guest_status(guest) + "\n";
  }
  text += "\nNothing was changed.\n";
  std::string head = "next   ";
  for (const std::string& guest : orphans_next_steps(guests, has_ledger)) {
    text += head + guest + "\n";
    head = "       ";
  }
  return text;
}

Json guests_json(const std::string& command, const std::string& cluster, Utc at,
                     const std::vector<GuestRow>& guests, const std::string& message) {
  Json list = Json::array();
  for (const GuestRow& guest : guests) list.push_back(guest_json(guest));
  Json document = json_envelope(command, cluster, at);
  document["guests"] = std::move(list);
  document["words"] = message;
  return document;
}

Json orphans_json(const std::string& cluster, Utc at, const std::vector<GuestRow>& guests,
                      const std::string& message) {
  Json list = Json::array();
  for (const GuestRow& row : guests) {
    Json guest = guest_json(row);
    guest["orphan"] = row.is_orphan();
    guest["tenants"] = row.usage;
    guest["seen"] = describe_usage(row);
    guest["means"] = describe_guest_status(row);
    list.push_back(std::move(guest));
  }
  Json document = json_envelope("orphans", cluster, at);
  document["guests"] = std::move(list);
  document["words"] = message;
  return document;
}

}  // namespace skep::coordinator
