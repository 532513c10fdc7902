// Compares text with a file in tests/unit/golden. Set SKEP_WRITE_GOLDEN=1 to update the files.

#pragma once

#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>
#include <sstream>
#include <string>

#include "source_root.h"

namespace skep::golden {

inline std::string read(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  std::ostringstream text;
  text << file.rdbuf();
  return text.str();
}

/// `name` is relative to the source root.
inline void expect_file(const std::string& name, const std::string& text) {
  const std::string path = SOURCE_ROOT "/" + name;
  if (std::getenv("SKEP_WRITE_GOLDEN") != nullptr && read(path) != text) {
    std::ofstream(path, std::ios::binary) << text;
  }
  EXPECT_EQ(text, read(path)) << "in " << name;
}

inline void expect(const std::string& name, const std::string& text) {
  expect_file("tests/unit/golden/" + name, text);
}

}  // namespace skep::golden
