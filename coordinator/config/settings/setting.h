// The declaration of one key of skep.yaml. ../README.md says what is derived from it.

#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <variant>
#include <vector>

#include "common/time.h"
#include "common/units.h"

namespace skep::coordinator::config {

enum class Type : std::uint8_t {
  Section,  // A map, whose keys have declarations of their own.
  Flag,
  Number,
  Choice,
  Text,
  Image,
  Size,     // "512MiB"
  Period,   // "12h"
  Timeout,  // "30s"
  List,
  Command,  // A list: a program and its arguments.
  // The remaining types need a hand-written reader.
  Address,   // "10.0.8.11"
  Subnet,    // "10.0.8.0/24"
  Listener,  // "127.0.0.1:9641" or "off"
  Password,  // {file: PATH} or {command: [...]}
  Map,       // A map whose keys the operator chooses.
};

/// What it takes to apply a new value. policy/explain/setting_changes.cc has the text for each.
enum class ApplyBy : std::uint8_t {
  Online,
  RestartMariaDb,
  RestartConsul,
  RestartDocker,
  RestartProbe,
  RestartProxy,
  ClosePorts,
  ChangeRoles,
  NextMount,
  NewDisk,
  EncryptDisk,
  EmptyDocker,
  NewHost,
  NewMachine,
  MovedHost,
  ReplaceDocker,
  NewSpace,
  StoppedCluster,
  Rebuild,
  Upgrade,
  Downgrade,
  Never,
};

/// Inclusive limits: in bytes for a Size, and in ticks of Duration for a Period or a Timeout.
struct Range {
  std::uint64_t min = 0;
  std::uint64_t max = INT64_MAX;
};

constexpr Range at_least(Bytes min) {
  return {.min = min.count};
}

constexpr Range between(Duration min, Duration max) {
  return {static_cast<std::uint64_t>(min.count()), static_cast<std::uint64_t>(max.count())};
}

inline constexpr Range kPortRange{1, 65535};

/// Points to an integer of any width, an enum or a bool.
class IntegerPointer {
 public:
  template <typename T, typename = std::enable_if_t<std::is_integral_v<T> || std::is_enum_v<T>>>
  IntegerPointer(T* target)  // NOLINT(google-explicit-constructor)
      : target_(target),
        get_([](const void* p) { return static_cast<std::uint64_t>(*static_cast<const T*>(p)); }),
        set_([](void* p, std::uint64_t value) { *static_cast<T*>(p) = static_cast<T>(value); }) {}

  std::uint64_t get() const { return get_(target_); }
  void set(std::uint64_t value) const { set_(target_, value); }

 private:
  void* target_;
  std::uint64_t (*get_)(const void*);
  void (*set_)(void*, std::uint64_t);
};

/// Where a setting is stored. A Choice is stored as its index, so a bool can hold one of two.
using Member = std::variant<std::monostate, IntegerPointer, std::string*, Bytes*, Duration*,
                            std::vector<std::string>*>;

/// What `skep plan` knows about one key.
struct PlanValue {
  ApplyBy apply = ApplyBy::Online;
  std::optional<std::string> text{};  // nullopt if the key is not set.
  bool secret = false;
};

using PlanValues = std::map<std::string, PlanValue>;

/// A few short texts. The unused ones are null.
using Words = std::array<const char*, 4>;

/// One key of skep.yaml, bound to the Config that its table was called with. Texts for people are
/// Markdown, with no markup but `code` and **bold**. Values are written as in YAML.
struct Setting {
  /// The full key. "*" stands for the name of an entry, as in "users.*.grants".
  const char* key;
  Type type;
  Range range{};    // For a Number, a Size or a Period.
  Words choices{};  // For a Choice. Without `member`, the first is the default.

  /// The parser checks the type and stores the value here. The member's initial value is the
  /// default. A setting without a member has a hand-written reader in ../read_*.cc.
  Member member{};
  /// The value for `skep plan`, if there is no member or it needs another form. "" means not set.
  std::optional<std::string> shown{};
  PlanValues entries{};  // The same for each key of a Map.
  ApplyBy apply = ApplyBy::Online;
  bool secret = false;  // `skep plan` hides the value.

  const char* description;
  /// Describes a default that is not a fixed value, such as "the rest of the disk".
  const char* computed_default = nullptr;
  /// Spells the default, if `shown` is not how skep.yaml would.
  const char* default_spelling = nullptr;
  Words examples{};
  /// A JSON merge patch that adds what `type` does not say to the schema for editors.
  const char* schema = nullptr;

  /// The comment in the file that `skep init` writes, which may be "". Null leaves the key out.
  const char* starter = nullptr;
  /// A value that `skep init` sets. This gives new clusters a behavior that existing ones lack.
  const char* initial = nullptr;
  /// For a map of entries: one that a new file has besides the sample, as one line of YAML.
  const char* initial_entry = nullptr;

  bool per_node = false;  // An entry of `nodes` can override the setting.
  std::string entry{};    // The name of the entry that it is bound to. See append().
};

using Settings = std::vector<Setting>;

/// The value of Setting::shown for a key that is part of another line of `skep plan`.
inline constexpr const char* kShownElsewhere = "";

/// Appends `table` to `all`. `entry` names the node, user or registry that `table` is bound to.
void append(Settings& all, Settings table, const std::string& entry = "");
/// Returns `table`. Unless `in_effect`, `skep plan` takes its keys as not set.
Settings shown_if(bool in_effect, Settings table);

/// Return "backup.keep" and "last" for "backup.keep.last". A top-level key has the parent "".
std::string parent_key(std::string_view key);
std::string last_key(std::string_view key);
std::vector<std::string> to_strings(const Words& words);

/// Returns the default in YAML, or "" if there is no fixed one. `setting` must be bound to
/// defaults.
std::string default_value(const Setting& setting);
/// Returns the value as `skep plan` shows it, or "" if it is not set.
std::string shown_value(const Setting& setting);
/// Returns the values that are set, by their key with the names of entries filled in.
PlanValues plan_values(const Settings& settings);

/// Does not round, so that different sizes never look equal. Returns "" for zero.
std::string exact_size(Bytes size);
std::string flag_text(bool flag);

/// For a Period or a Timeout: returns text such as "0s to 600s".
std::string range_of_durations(const Setting& setting);

}  // namespace skep::coordinator::config
