// Facts: the typed key-value state in the coordinator's database, and batches of changes to it.
//
//   facts.apply({{fact::kEpoch, 3}, {fact::kMember.of(node), kUnset}});
//   const Epoch epoch = facts.get(fact::kEpoch);

#pragma once

#include <array>
#include <functional>
#include <initializer_list>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "coordinator/model/ledger/fact_keys.h"

namespace skep::coordinator {

/// Assigning this to a fact removes the fact.
inline constexpr std::nullopt_t kUnset = std::nullopt;

/// A change to one fact. Assigning `false` or an empty string, ID or list also removes the fact.
struct FactUpdate {
  template <typename T>
  FactUpdate(Fact<T> key, std::optional<typename Fact<T>::Value> assigned)
      : id(key.id), subject(key.subject) {
    if (!assigned) return;
    if constexpr (std::is_same_v<T, bool>) {
      if (!*assigned) return;
    } else if constexpr (requires { assigned->empty(); }) {
      if (assigned->empty()) return;
    }
    value.emplace(std::in_place_type<T>, std::move(*assigned));
  }

  /// For code that handles all facts alike. `assigned` must have the type that facts.def gives.
  FactUpdate(FactId fact, std::string of, std::optional<FactValue> assigned);

  FactId id;
  std::string subject;
  std::optional<FactValue> value;  // nullopt removes the fact.

  bool operator==(const FactUpdate&) const = default;
};

/// Changes that are applied together. A later change to a fact replaces an earlier one.
class FactUpdates {
 public:
  FactUpdates() = default;
  FactUpdates(std::initializer_list<FactUpdate> updates);

  template <typename T>
  void set(Fact<T> key, std::optional<typename Fact<T>::Value> value) {
    add({key, std::move(value)});
  }
  template <typename T>
  void unset(Fact<T> key) {
    add({key, kUnset});
  }
  /// Drops any change to `key` from this batch, so that the fact keeps its stored value.
  template <typename T>
  void keep(Fact<T> key) {
    drop(key.id, key.subject);
  }
  void add(FactUpdate update);
  void append(const FactUpdates& later);

  /// Returns the change to `key`, or null if the batch has none.
  template <typename T>
  const FactUpdate* find(Fact<T> key) const {
    return find(key.id, key.subject);
  }

  bool empty() const { return updates_.empty(); }
  auto begin() const { return updates_.begin(); }
  auto end() const { return updates_.end(); }

 private:
  const FactUpdate* find(FactId id, std::string_view subject) const;
  void drop(FactId id, std::string_view subject);

  std::vector<FactUpdate> updates_;
};

/// The current value of every fact. Reading one neither allocates nor parses.
class Facts {
 public:
  Facts() = default;
  explicit Facts(const FactUpdates& updates) { apply(updates); }

  template <typename T>
  bool has(Fact<T> key) const {
    return lookup(key.id, key.subject) != nullptr;
  }

  /// Returns the value. An unset fact reads as T{}, or as -1 if it is a Seqno. The reference is
  /// valid until the fact is changed.
  template <typename T>
  const T& get(Fact<T> key) const {
    if (const FactValue* value = lookup(key.id, key.subject)) return std::get<T>(*value);
    if constexpr (std::is_same_v<T, Seqno>) {
      return kUnknownSeqno;
    } else {
      static const T unset{};
      return unset;
    }
  }

  /// Returns the value, or nullopt if the fact is unset.
  template <typename T>
  std::optional<T> find(Fact<T> key) const {
    const FactValue* value = lookup(key.id, key.subject);
    return value == nullptr ? std::nullopt : std::optional(std::get<T>(*value));
  }

  /// Returns the nodes for which `key` is set, sorted by name.
  template <typename T>
  std::vector<NodeId> nodes_with(NodeFact<T> key) const {
    std::vector<NodeId> found;
    for (const auto& [node, value] : values_[key.id]) found.emplace_back(node);
    return found;
  }

  /// Returns every value of `key`, by name.
  template <typename T>
  std::map<std::string, T> all(NamedFact<T> key) const {
    std::map<std::string, T> found;
    for (const auto& [name, value] : values_[key.id]) found.emplace(name, std::get<T>(value));
    return found;
  }

  /// Returns the nodes for which any fact is set, sorted by name.
  std::vector<NodeId> nodes() const;

  /// Returns the number of values.
  std::size_t size() const;

  void apply(const FactUpdates& updates);

  /// Returns the updates that would undo apply(updates). Empty if that would change nothing.
  FactUpdates undo_of(const FactUpdates& updates) const;

  /// Returns the updates that recreate these facts in an empty ledger.
  FactUpdates to_updates() const;

  bool operator==(const Facts&) const = default;

 private:
  static constexpr Seqno kUnknownSeqno = -1;

  const FactValue* lookup(FactId id, std::string_view subject) const;

  std::array<std::map<std::string, FactValue, std::less<>>, kFactCount> values_;
};

}  // namespace skep::coordinator
