#include "coordinator/model/ledger/facts.h"

#include <algorithm>
#include <set>

namespace skep::coordinator {
namespace {

/// Returns where a change to this fact belongs. `updates` is sorted by fact, then by subject.
auto position_in(const std::vector<FactUpdate>& updates, FactId id, std::string_view subject) {
  return std::partition_point(updates.begin(), updates.end(), [&](const FactUpdate& update) {
    return update.id != id ? update.id < id : update.subject < subject;
  });
}

}  // namespace

FactUpdate::FactUpdate(FactId fact, std::string of, std::optional<FactValue> assigned)
    : id(fact), subject(std::move(of)), value(std::move(assigned)) {}

FactUpdates::FactUpdates(std::initializer_list<FactUpdate> updates) {
  for (const FactUpdate& update : updates) add(update);
}

void FactUpdates::add(FactUpdate update) {
  drop(update.id, update.subject);
  const auto position = position_in(updates_, update.id, update.subject);
  updates_.insert(position, std::move(update));
}

void FactUpdates::append(const FactUpdates& later) {
  for (const FactUpdate& update : later) add(update);
}

const FactUpdate* FactUpdates::find(FactId id, std::string_view subject) const {
  const auto found = position_in(updates_, id, subject);
  return found != updates_.end() && found->id == id && found->subject == subject ? &*found
                                                                                 : nullptr;
}

void FactUpdates::drop(FactId id, std::string_view subject) {
  if (const FactUpdate* update = find(id, subject)) {
    updates_.erase(updates_.begin() + (update - updates_.data()));
  }
}

const FactValue* Facts::lookup(FactId id, std::string_view subject) const {
  const auto found = values_[id].find(subject);
  return found == values_[id].end() ? nullptr : &found->second;
}

std::vector<NodeId> Facts::nodes() const {
  std::set<NodeId> found;
  for (FactId id = 0; id < kFactCount; ++id) {
    if (kFactSchema[id].scope != FactScope::Node) continue;
    for (const auto& [node, value] : values_[id]) found.emplace(node);
  }
  return {found.begin(), found.end()};
}

std::size_t Facts::size() const {
  std::size_t count = 0;
  for (const auto& values : values_) count += values.size();
  return count;
}

void Facts::apply(const FactUpdates& updates) {
  for (const FactUpdate& update : updates) {
    if (update.value) {
      values_[update.id].insert_or_assign(update.subject, *update.value);
    } else {
      values_[update.id].erase(update.subject);
    }
  }
}

FactUpdates Facts::undo_of(const FactUpdates& updates) const {
  FactUpdates undo;
  for (const FactUpdate& update : updates) {
    std::optional<FactValue> current;
    if (const FactValue* value = lookup(update.id, update.subject)) current = *value;
    if (current != update.value) undo.add({update.id, update.subject, std::move(current)});
  }
  return undo;
}

FactUpdates Facts::to_updates() const {
  FactUpdates updates;
  for (FactId id = 0; id < kFactCount; ++id) {
    for (const auto& [subject, value] : values_[id]) updates.add({id, subject, value});
  }
  return updates;
}

}  // namespace skep::coordinator
