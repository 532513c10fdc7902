// Checks that every #include in the product follows the layers in the table below, and that
// only the registry knows the individual providers.

#include <gtest/gtest.h>

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <filesystem>
#include <fstream>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "source_root.h"

namespace layers_test {

namespace fs = std::filesystem;

/// The modules of one layer, as path prefixes.
using Layer = std::vector<std::string>;

struct Component {
  std::string directory;
  std::set<std::string> uses;  // The other components that it may include.
  std::vector<Layer> layers;   // From top to bottom.
};

// A file may include its own module and any module in a lower row. Modules in the same row are
// independent of each other. In addition, one reconciler may not include another.
// clang-format off
const std::vector<Component> kComponents{
    {"coordinator/", {"protocol/", "common/"}, {
        Layer{"cli/"},
        Layer{"import/", "service/", "set_aside/", "uninstall/", "verify/"},
        Layer{"embedded/"},
        Layer{"backup/"},
        Layer{"remote/"},
        Layer{"inputs/"},
        Layer{"cluster/"},
        Layer{"render/"},
        Layer{"alerts/", "runtime/", "state/", "systemd/"},
        Layer{"api/"},
        Layer{"providers/"},
        Layer{"pki/", "ssh/", "store/", "web/"},
        Layer{"core/"},
        Layer{"health/", "operations/", "preflight/"},
        Layer{"policy/"},
        Layer{"model/"},
        Layer{"config/", "version.h"},
        Layer{"options/"},
    }},
    {"agent/", {"protocol/", "common/"}, {
        Layer{"cmd/"},
        Layer{"backup/commands/"},
        Layer{"backup/service/"},
        Layer{"backup/jobs/"},
        Layer{"backup/archive/", "backup/scratch/"},
        Layer{"backup/member/", "backup/repository/"},
        Layer{"backup/restore/", "backup/retention/", "backup/schedule/"},
        Layer{"backup/mariadb/", "backup/progress/", "backup/restic/"},
        Layer{"backup/catalog/"},
        Layer{"backup/binlog/"},
        Layer{"runtime/"},
        Layer{"core/"},
        Layer{"site/"},
        Layer{"catalog/", "inspect/", "live_import/", "preconditions/", "registration/", "uninstall/"},
        Layer{"reconcile/", "health/", "routing/", "tasks/", "failover/"},
        Layer{"reconcilers/"},
        Layer{"datadir/", "workload/"},
        Layer{"clients/"},
        Layer{"effects/"},
    }},
    {"protocol/", {"common/"}, {Layer{""}}},
    {"common/", {}, {Layer{""}}},
};
// clang-format on

struct Location {
  const Component* component;
  std::size_t row;
  std::string prefix;
};

/// Finds `path`, which is relative to the source root, in the table.
std::optional<Location> locate(const std::string& path) {
  for (const Component& component : kComponents) {
    for (std::size_t row = 0; row < component.layers.size(); ++row) {
      for (const std::string& name : component.layers[row]) {
        const std::string prefix = component.directory + name;
        if (path.starts_with(prefix)) return Location{&component, row, prefix};
      }
    }
  }
  return std::nullopt;
}

bool may_include(const std::string& file, const std::string& header) {
  const auto from = locate(file);
  const auto to = locate(header);
  if (!from || !to) return false;
  if (from->component != to->component) {
    return from->component->uses.contains(to->component->directory);
  }
  if (from->prefix != to->prefix) return from->row < to->row;
  if (from->prefix != "agent/reconcilers/") return true;
  // Each reconciler has its own directory. All may use the interface and the shared code.
  const fs::path directory = fs::path(header).parent_path();
  return directory == fs::path(file).parent_path() || directory == "agent/reconcilers" ||
         directory == "agent/reconcilers/shared";
}

std::vector<std::string> quoted_includes(const fs::path& path) {
  constexpr std::string_view kDirective = "#include \"";
  std::vector<std::string> headers;
  std::ifstream file(path);
  for (std::string line; std::getline(file, line);) {
    if (!line.starts_with(kDirective)) continue;
    line.erase(0, kDirective.size());
    headers.push_back(fs::path(line.substr(0, line.find('"'))).lexically_normal());
  }
  return headers;
}

TEST(LayersTest, EveryIncludeFollowsTheTable) {
  const fs::path root = SOURCE_ROOT;
  for (const Component& component : kComponents) {
    int checked = 0;
    for (const auto& entry : fs::recursive_directory_iterator(root / component.directory)) {
      if (entry.path().extension() != ".h" && entry.path().extension() != ".cc") continue;
      const std::string file = fs::relative(entry.path(), root);
      EXPECT_TRUE(locate(file)) << file << " is not in any layer";
      for (const std::string& header : quoted_includes(entry.path())) {
        ++checked;
        EXPECT_TRUE(may_include(file, header)) << file << " may not include " << header;
      }
    }
    EXPECT_GT(checked, 0) << component.directory;
  }
}

TEST(LayersTest, NoFolderIsInTwoLayers) {
  for (const Component& component : kComponents) {
    std::vector<std::string> modules;
    for (const Layer& layer : component.layers)
      modules.insert(modules.end(), layer.begin(), layer.end());
    for (const std::string& outer : modules) {
      const auto is_inside = [&](const std::string& inner) { return inner.starts_with(outer); };
      EXPECT_EQ(std::ranges::count_if(modules, is_inside), 1) << component.directory << outer;
    }
  }
}

/// Returns whether the line uses the provider's headers, namespace or classes, or has its name as a
/// string. "local" and "hosts" are also ordinary words, so prose may use them, but no other name.
bool names_provider(std::string line, const std::string& provider) {
  for (char& c : line) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  const auto has = [&](const std::string& text) { return line.find(text) != std::string::npos; };
  if (provider != "local" && provider != "hosts") return has(provider);
  return has("providers/" + provider + "/") || has(provider + "::") || has(provider + "provider") ||
         (has("provider") && has('"' + provider + '"'));
}

TEST(LayersTest, OnlyTheRegistryNamesAProvider) {
  const fs::path root = SOURCE_ROOT;
  std::vector<std::string> providers;
  for (const auto& entry : fs::directory_iterator(root / "coordinator/providers")) {
    if (entry.is_directory()) providers.push_back(entry.path().filename());
  }
  ASSERT_FALSE(providers.empty());
  for (const auto& entry : fs::recursive_directory_iterator(root / "coordinator")) {
    const std::string file = fs::relative(entry.path(), root);
    if (!entry.is_regular_file() || file.ends_with(".md")) continue;
    if (file == "coordinator/providers/registry.cc") continue;
    std::ifstream text(entry.path());
    for (std::string line; std::getline(text, line);) {
      for (const std::string& provider : providers) {
        if (file.starts_with("coordinator/providers/" + provider + "/")) continue;
        EXPECT_FALSE(names_provider(line, provider)) << file << ": " << line;
      }
    }
  }
}

TEST(LayersTest, TellsProviderNamesFromOrdinaryWords) {
  EXPECT_TRUE(names_provider("// Asks SoftLayer.", "softlayer"));
  EXPECT_TRUE(names_provider("if (view.provider == \"hosts\")", "hosts"));
  EXPECT_TRUE(names_provider("local::run_tool(argv);", "local"));
  EXPECT_FALSE(names_provider("run `skep local start`", "local"));
}

TEST(LayersTest, IncludesOnlyPointDownwards) {
  EXPECT_TRUE(may_include("coordinator/core/a.cc", "coordinator/model/b.h"));
  EXPECT_FALSE(may_include("coordinator/model/a.cc", "coordinator/core/b.h"));
  EXPECT_FALSE(may_include("coordinator/runtime/a.cc", "coordinator/render/b.h"));
  EXPECT_FALSE(may_include("coordinator/service/a.cc", "coordinator/cli/b.h"));
  EXPECT_FALSE(may_include("agent/health/a.cc", "agent/reconcile/runner.h"));
}

TEST(LayersTest, ProgramsShareOnlyProtocolAndCommon) {
  EXPECT_TRUE(may_include("agent/core/a.cc", "protocol/b.h"));
  EXPECT_FALSE(may_include("agent/core/a.cc", "coordinator/model/b.h"));
  EXPECT_FALSE(may_include("agent/core/a.cc", "tests/fakes/b.h"));
  EXPECT_FALSE(may_include("common/a.h", "protocol/b.h"));
}

TEST(LayersTest, ReconcilersAreIndependentOfEachOtherAndOfTheRunner) {
  const std::string lvm = "agent/reconcilers/storage/lvm/reconciler.cc";
  EXPECT_TRUE(may_include(lvm, "agent/reconcilers/storage/lvm/facts.h"));
  EXPECT_TRUE(may_include(lvm, "agent/reconcilers/shared/disk_claim.h"));
  EXPECT_TRUE(may_include(lvm, "agent/reconcilers/reconciler.h"));
  EXPECT_FALSE(may_include(lvm, "agent/reconcilers/storage/mount/facts.h"));
  EXPECT_FALSE(may_include(lvm, "agent/reconcile/runner.h"));
}

}  // namespace layers_test
