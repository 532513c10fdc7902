// Checks the starters, the example files and the YAML in the documentation against the schema.

#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>

#include "coordinator/providers/registry.h"
#include "tests/unit/coordinator/config/declarations.h"
#include "tests/unit/coordinator/config/editor_schema.h"

namespace skep::coordinator::editor_schema {

using declarations::read_yaml;

/// Returns each skep.yaml under packaging/, and the YAML blocks of the README and the guide.
std::vector<std::string> documented_yaml() {
  std::vector<std::string> examples;
  std::string markdown = golden::read(SOURCE_ROOT "/README.md");
  for (const auto& file : std::filesystem::recursive_directory_iterator(SOURCE_ROOT "/packaging")) {
    if (file.path().filename() == "skep.yaml") examples.push_back(golden::read(file.path()));
    if (file.path().extension() == ".md") markdown += golden::read(file.path());
  }
  const std::string fence = "```yaml\n";
  for (auto at = markdown.find(fence); at != std::string::npos; at = markdown.find(fence, at + 1))
    examples.push_back(text_between(std::string_view(markdown).substr(at), fence, "```"));
  return examples;
}

TEST(ExamplesTest, StartersMatchTheSchemaWithAndWithoutOptionalSettings) {
  EditorSchema schema;
  for (const ProviderType* provider : provider_types()) {
    const std::string text = starter_config(*provider, "vega");
    std::string uncommented;
    for (const std::string& line : split_lines(text))
      uncommented += line.substr(line.starts_with("# ") ? 2 : 0) + "\n";
    EXPECT_EQ(schema.violations(read_yaml(text)), "") << provider->name();
    EXPECT_EQ(schema.violations(read_yaml(uncommented)), "") << provider->name();
  }
}

TEST(ExamplesTest, DocumentationMatchesTheSchema) {
  EditorSchema schema;
  int checked = 0;
  for (const std::string& text : documented_yaml()) {
    const Json example = read_yaml(text);
    const auto is_set = [&](const Key& key) { return example.contains(key.name); };
    if (std::ranges::none_of(schema.keys(), is_set)) continue;  // It is for another program.
    Json file = read_yaml("{cluster: vega, nodes: [sw1]}");
    file.update(example);
    EXPECT_EQ(schema.violations(file), "") << text;
    ++checked;
  }
  EXPECT_GT(checked, 20);
}

}  // namespace skep::coordinator::editor_schema
