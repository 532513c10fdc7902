// Reads every source file and fails when an #include runs against the arrows.

#include <gtest/gtest.h>

#include <array>
#include <filesystem>
#include <fstream>
#include <optional>
#include <string>
#include <string_view>

#include "source_root.h"

namespace {

namespace fs = std::filesystem;

struct Arrow {
  std::string_view from;
  std::string_view to;
};

// The first row whose `from` begins a path says where that path may look besides its own folder.
// clang-format off
constexpr std::array kArrows{
    Arrow{"common/",      ""                                              },
    Arrow{"protocol/",    "common/"                                       },
    Arrow{"agent/reconcilers/", "common/ protocol/ agent/reconcile/reconciler.h agent/effects/effect.h agent/effects/answers.h agent/reconcile/context.h agent/limits.h agent/reconcilers/shared/disk_claim.h agent/reconcilers/shared/quorum_recovery.h agent/reconcilers/shared/start_attempts.h agent/reconcilers/shared/suspect_layers.h agent/reconcilers/shared/marked_block.h agent/clients/docker.h agent/clients/database.h agent/clients/json.h"},
    Arrow{"agent/",       "common/ protocol/ agent/"                      },
    Arrow{"coordinator/", "common/ protocol/ coordinator/"                },
};
// clang-format on

std::optional<std::string> included(std::string_view line) {
  constexpr std::string_view kHead = "#include \"";
  if (!line.starts_with(kHead)) return std::nullopt;
  line.remove_prefix(kHead.size());
  return std::string(line.substr(0, line.find('"')));
}

std::string_view folder(std::string_view path) {
  return path.substr(0, path.rfind('/'));
}

bool may_look(std::string_view from, std::string_view to) {
  if (folder(from) == folder(to)) return true;
  for (const Arrow& arrow : kArrows) {
    if (!from.starts_with(arrow.from)) continue;
    for (std::string_view rest = arrow.to; !rest.empty();) {
      const std::string_view word = rest.substr(0, rest.find(' '));
      if (to.starts_with(word)) return true;
      rest.remove_prefix(std::min(rest.size(), word.size() + 1));
    }
    return false;
  }
  return false;
}

TEST(Arrows, NoIncludeRunsUpwards) {
  const fs::path root = SOURCE_ROOT;
  int seen = 0;
  for (const char* top : {"common", "protocol", "agent", "coordinator"}) {
    if (!fs::exists(root / top)) continue;
    for (const auto& entry : fs::recursive_directory_iterator(root / top)) {
      if (entry.path().extension() != ".h" && entry.path().extension() != ".cc") continue;
      const std::string here = fs::relative(entry.path(), root).string();
      std::ifstream file(entry.path());
      for (std::string line; std::getline(file, line);) {
        const auto there = included(line);
        if (!there) continue;
        ++seen;
        EXPECT_TRUE(may_look(here, *there)) << here << " includes " << *there;
      }
    }
  }
  EXPECT_GT(seen, 0);
}

TEST(Arrows, ARoomMayNotLookIntoAnother) {
  EXPECT_FALSE(may_look("agent/reconcilers/storage/lvm/reconciler.cc",
                        "agent/reconcilers/storage/mount/facts.h"));
  EXPECT_FALSE(may_look("agent/reconcilers/storage/lvm/reconciler.cc", "agent/reconcile/runner.h"));
  EXPECT_FALSE(may_look("common/result.h", "agent/reconcile/reconciler.h"));
  EXPECT_TRUE(may_look("agent/reconcile/runner.cc", "agent/reconcile/reconciler.h"));
}

}  // namespace
