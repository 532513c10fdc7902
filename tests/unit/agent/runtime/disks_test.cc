#include "agent/runtime/executor/disks.h"

#include <fcntl.h>
#include <gtest/gtest.h>

#include <random>

#include "common/descriptor.h"
#include "common/files.h"
#include "tests/support/temp_directory.h"

namespace skep::agent::executor {
namespace disks_test {

constexpr std::size_t kSize = mib(2).count;

DiskProbeResult scan(const std::string& bytes) {
  const test::TempDirectory directory;
  EXPECT_TRUE(replace_file(directory / "disk", bytes));
  const Descriptor file(::open((directory / "disk").c_str(), O_RDONLY | O_CLOEXEC));
  return *scan_disk(file.get(), {.size = Bytes{bytes.size()}});
}

/// Returns the same random bytes each time, with `text` written over them at `offset`.
std::string noise(std::size_t offset = 0, const std::string& text = "") {
  std::mt19937 generator(1);
  std::string bytes(kSize, '\0');
  for (char& byte : bytes) byte = static_cast<char>(generator());
  return bytes.replace(offset, text.size(), text);
}

TEST(ScanDisk, FindsTheFirstNonzeroByte) {
  std::string bytes(kSize, '\0');
  EXPECT_EQ(scan(bytes).first_nonzero, std::nullopt);
  bytes.back() = 1;
  EXPECT_EQ(scan(bytes).first_nonzero, kSize - 1);
  EXPECT_FALSE(scan(bytes).random);
}

TEST(ScanDisk, RecognizesANewEncryptedVolume) {
  EXPECT_TRUE(scan(noise()).random);
  EXPECT_TRUE(scan(noise(0, std::string(4096, '\0'))).random) << "as lvcreate leaves it";
}

TEST(ScanDisk, DoesNotTakeDataForRandomBytes) {
  std::string text;
  while (text.size() < 512) text += "INSERT INTO t VALUES (" + std::to_string(text.size()) + ");";
  EXPECT_FALSE(scan(noise(kSize - 2048, text)).random);
  EXPECT_FALSE(scan(noise(0, "header" + std::string(58, '\0'))).random);
  EXPECT_FALSE(scan(noise(kSize - 512, std::string(512, '\0'))).random)
      << "dm-crypt on a disk that was zeroed";
}

}  // namespace disks_test
}  // namespace skep::agent::executor
