// Generates the section KEYS of skep.yaml(5), and packaging/docs/skep-yaml.md. Set
// SKEP_WRITE_GOLDEN=1 to update the files.

#include <gtest/gtest.h>

#include "common/strings.h"
#include "tests/support/golden.h"
#include "tests/unit/coordinator/config/declarations.h"

namespace skep::coordinator::generated_manual_test {

using config::ApplyBy;
using config::Setting;
using config::Type;
using declarations::Declarations;

constexpr const char* kReferenceHeader =
    R"(<!-- Generated from coordinator/config/settings. Do not edit. -->

# skep.yaml reference

This file describes the desired state of one cluster. `skep init` writes a commented starter,
`skep plan` previews the effect of your edits, and `skep up` applies them. Changes that need a
restart are applied to one node at a time. `man skep.yaml` has the same text as this page.

All errors are reported together, each with its line, column and key. Unknown keys are errors, and
YAML aliases are not supported. Sizes need a unit, as in 80GiB, 512MiB or 10GB. In a key, `*` stands
for one entry of a list or a map.

## Top-level keys
)";

std::string code(const std::string& text) {
  return "`" + text + "`";
}

/// Returns a sentence, or "" if the description has to say which values are valid.
std::string describe_values(const Setting& setting) {
  const auto [min, max] = setting.range;
  switch (setting.type) {
    case Type::Choice:
      return "Values: " + code(join(config::to_strings(setting.choices), "`, `")) + ".";
    case Type::Number:
      if (max == config::Range{}.max) return "";
      return "Range: " + std::to_string(min) + " to " + std::to_string(max) + ".";
    case Type::Size:
      return min == 0 ? "" : "Minimum: " + config::exact_size(Bytes{min}) + ".";
    case Type::Period:
    case Type::Timeout:
      return "Range: " + config::range_of_durations(setting) + ".";
    default:
      return "";
  }
}

std::string describe_change(ApplyBy apply) {
  switch (apply) {
    case ApplyBy::Online:
      return "is applied online";
    case ApplyBy::RestartMariaDb:
    case ApplyBy::ClosePorts:
      return "restarts MariaDB";
    case ApplyBy::RestartConsul:
      return "restarts Consul";
    case ApplyBy::RestartDocker:
    case ApplyBy::ReplaceDocker:
      return "restarts Docker and MariaDB";
    case ApplyBy::RestartProbe:
      return "restarts the network probe";
    case ApplyBy::RestartProxy:
      return "restarts the proxies";
    case ApplyBy::ChangeRoles:
      return "restarts Consul where the role changes";
    case ApplyBy::NextMount:
      return "applies from the next reboot";
    case ApplyBy::NewDisk:
      return "applies only to new disks";
    case ApplyBy::EncryptDisk:
      return "applies to new and to encrypted disks; the others need `skep disk encrypt`";
    case ApplyBy::NewSpace:
      return "applies only to new or enlarged disks";
    case ApplyBy::EmptyDocker:
    case ApplyBy::NewHost:
    case ApplyBy::NewMachine:
      return "applies only to new machines";
    case ApplyBy::MovedHost:
      return "needs the node to leave the swarm first";
    case ApplyBy::StoppedCluster:
      return "needs `skep down` first";
    case ApplyBy::Rebuild:
      return "needs `skep rebuild`";
    case ApplyBy::Upgrade:
      return "upgrades MariaDB";
    case ApplyBy::Downgrade:
    case ApplyBy::Never:
      return "is refused";
  }
  return "";
}

/// Returns the paragraph that follows the description.
std::string describe_facts(const Setting& setting) {
  if (setting.type == Type::Section) return "";
  std::string text = describe_values(setting);
  const std::string value = default_value(setting);
  if (!value.empty()) text += " Default: " + code(value) + ".";
  if (setting.computed_default != nullptr)
    text += std::string(" Default: ") + setting.computed_default + ".";
  if (value.empty() && setting.examples.front() != nullptr)
    text += " Example: " + code(setting.examples.front()) + ".";
  if (setting.per_node) text += " A node can override it.";
  // These descriptions say what a change does, because that depends on the values.
  const bool varies = setting.type == Type::Map || contains(setting.description, "A change ") ||
                      setting.key == std::string("galera.config_file");
  if (!varies) text += " A change " + describe_change(setting.apply) + ".";
  return trim(text);
}

std::string wrap(const std::string& paragraph) {
  constexpr std::size_t kWidth = 100;
  std::string text;
  std::string line;
  for (const std::string& word : split_fields(paragraph)) {
    if (!line.empty() && line.size() + 1 + word.size() > kWidth)
      text += std::exchange(line, "") + "\n";
    line += (line.empty() ? "" : " ") + word;
  }
  return line.empty() ? text : text + line + "\n";
}

/// Both `code` and **bold** become bold.
std::string to_roff(const std::string& markdown) {
  std::string roff;
  bool bold = false;
  for (std::size_t i = 0; i < markdown.size(); ++i) {
    const char c = markdown[i];
    const bool stars = markdown.compare(i, 2, "**") == 0;
    if (c == '`' || stars) {
      bold = !bold;
      roff += bold ? "\\fB" : "\\fR";
      if (stars) ++i;
    } else if (c == '-' && bold) {
      roff += "\\-";
    } else {
      roff += c;
    }
  }
  std::string lines;
  for (const std::string& line : split_lines(wrap(roff))) {
    const bool looks_like_request = line.starts_with('.') || line.starts_with('\'');
    lines += (looks_like_request ? "\\&" : "") + line + "\n";
  }
  return lines;
}

bool is_heading(const Setting& setting) {
  return config::parent_key(setting.key).empty() && setting.type == Type::Section;
}

/// Returns the single top-level keys, and then each section followed by its keys.
config::Settings in_reading_order(const Declarations& declared) {
  config::Settings ordered = declared.inside("");
  std::erase_if(ordered, is_heading);
  for (const Setting& section : declared.inside("")) {
    if (!is_heading(section)) continue;
    ordered.push_back(section);
    for (const Setting& setting : declared.all()) {
      if (std::string(setting.key).starts_with(section.key + std::string(".")))
        ordered.push_back(setting);
    }
  }
  return ordered;
}

TEST(GeneratedFilesTest, ManualIsCurrent) {
  const Declarations declared;
  std::string keys =
      ".SH KEYS\n.\\\" This section is generated from coordinator/config/settings. Do not edit "
      "it.\n";
  for (const Setting& setting : in_reading_order(declared)) {
    keys += (is_heading(setting) ? ".SS " : ".TP\n.B ") + std::string(setting.key) + "\n";
    keys += to_roff(setting.description);
    if (const std::string facts = describe_facts(setting); !facts.empty())
      keys += ".br\n" + to_roff(facts);
  }
  const std::string path = "packaging/man/skep.yaml.5";
  const std::string manual = golden::read(SOURCE_ROOT "/" + path);
  golden::expect_file(path, manual.substr(0, manual.find(".SH KEYS\n")) + keys +
                                manual.substr(manual.find(".SH EXAMPLES\n")));
}

TEST(GeneratedFilesTest, ReferenceIsCurrent) {
  const Declarations declared;
  std::string page = kReferenceHeader;
  for (const Setting& setting : in_reading_order(declared)) {
    page += (is_heading(setting) ? "\n## " : "\n### ") + code(setting.key) + "\n\n";
    page += wrap(setting.description);
    if (const std::string facts = describe_facts(setting); !facts.empty())
      page += "\n" + wrap(facts);
  }
  golden::expect_file("packaging/docs/skep-yaml.md", page);
}

}  // namespace skep::coordinator::generated_manual_test
