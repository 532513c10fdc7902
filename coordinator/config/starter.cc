// The commented starter that `skep init` writes. Prose starts with "##" and optional settings with
// "# ", so that a test can uncomment and parse all of them.

#include <algorithm>

#include "common/strings.h"
#include "coordinator/config/provider_schema.h"

namespace skep::coordinator::config {
namespace {

constexpr const char* kHeader =
    R"(## This file describes one MariaDB Galera cluster. After editing it:
##
##   skep plan        shows what would change
##   skep up          creates or updates the cluster
##   man skep.yaml    explains every setting
##
## Below, lines that start with a single # are optional settings. They show the default unless they
## are marked as an example. To use one, uncomment it together with its section heading.

)";

constexpr const char* kSampleEntry = "app";
constexpr std::size_t kStarterWidth = 100;
constexpr std::size_t kCommentColumn = 35;

std::string prose_lines(const std::string& text) {
  std::string lines;
  std::string line = "##";
  for (const std::string& word : split_fields(text)) {
    if (line.size() + 1 + word.size() > kStarterWidth) {
      lines += line + "\n";
      line = "##";
    }
    line += " " + word;
  }
  return lines + line + "\n";
}

class StarterWriter {
 public:
  StarterWriter(const Settings& settings, const Starter& starter)
      : settings_(settings), starter_(starter) {}

  /// Returns the lines of `setting`, and of the keys inside it. `depth` is 0 at the top level.
  std::string write(const Setting& setting, std::size_t depth) const {
    if (setting.starter == nullptr && !is_set(setting)) return "";
    std::string comment = setting.starter == nullptr ? "" : setting.starter;
    std::string value = initial_value(setting);
    if (value.empty()) value = default_value(setting);
    if (value.empty() && setting.examples.front() != nullptr && setting.type != Type::Section) {
      value = setting.examples.front();
      comment = comment.empty() ? "example" : "example; " + comment;
    }
    if (value.empty() && setting.type == Type::List) value = "[]";

    const bool set = is_set(setting);
    const std::string entry = trim(last_key(setting.key) + ": " + value);
    if (depth == 0)
      return "\n" + prose_lines(comment) + line(set, 0, entry, "") + inside(setting, 1);
    return line(set, depth, entry, comment) + inside(setting, depth + 1);
  }

 private:
  static std::string line(bool set, std::size_t depth, const std::string& entry,
                          const std::string& comment) {
    std::string text = (set ? "" : "# ") + std::string(2 * depth, ' ') + entry;
    if (comment.empty()) return text + "\n";
    text.resize(std::max(text.size() + 1, kCommentColumn), ' ');
    return text + "# " + comment + "\n";
  }

  /// Returns the lines of the keys inside `section`. Those that are set come first.
  std::string inside(const Setting& section, std::size_t depth) const {
    const std::string key = section.key;
    std::string set;
    std::string optional;
    std::string of_entry;
    for (const Setting& setting : settings_) {
      const std::string parent = parent_key(setting.key);
      if (parent == key) (is_set(setting) ? set : optional) += write(setting, depth);
      if (parent == key + ".*") of_entry += write(setting, depth + 1);
    }
    if (of_entry.empty()) return set + optional;
    if (section.initial_entry != nullptr) of_entry += line(true, depth, section.initial_entry, "");
    return line(is_set(section), depth, std::string(kSampleEntry) + ":", "") + of_entry;
  }

  std::string initial_value(const Setting& setting) const {
    const auto found = starter_.initial.find(setting.key);
    if (found != starter_.initial.end()) return found->second;
    return setting.initial == nullptr ? "" : setting.initial;
  }

  /// Returns whether a new file sets the key, or one inside it.
  bool is_set(const Setting& setting) const {
    const std::string prefix = std::string(setting.key) + ".";
    return std::ranges::any_of(settings_, [&](const Setting& other) {
      return (std::string(other.key) + ".").starts_with(prefix) && !initial_value(other).empty();
    });
  }

  const Settings& settings_;
  const Starter& starter_;
};

}  // namespace

Config sample_config(const ProviderSchema& provider) {
  Config config = default_config();
  config.capabilities = provider.capabilities();
  config.nodes.emplace_back().name = NodeId(kSampleEntry);
  config.accounts.spec.databases.push_back({.name = kSampleEntry});
  config.accounts.spec.users.push_back({.name = kSampleEntry});
  config.registries[kSampleEntry] = {};
  config.jump_host.emplace();
  // The defaults inside `backup` are those of a file that has the section.
  config.backup.enabled = true;
  config.backup.binlog.enabled = true;
  return config;
}

std::string starter_config(const ProviderSchema& provider, const std::string& cluster) {
  Config config = sample_config(provider);
  Settings settings = provider.settings(config);
  append(settings, all_settings(config));
  // Sections come before single keys, which are needed less often.
  std::ranges::stable_partition(settings, [](const Setting& setting) {
    return setting.type == Type::Section || contains(setting.key, ".");
  });

  const Starter starter = provider.starter();
  const StarterWriter writer(settings, starter);
  std::string text = kHeader + ("cluster: " + cluster + "\n") + starter.text;
  for (const Setting& setting : settings) {
    if (parent_key(setting.key).empty()) text += writer.write(setting, 0);
  }
  return text;
}

}  // namespace skep::coordinator::config
