#include "common/files.h"

#include <fcntl.h>
#include <gmock/gmock.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <future>

#include "common/spawn.h"
#include "tests/support/temp_directory.h"

namespace skep {
namespace files_test {

using testing::ElementsAre;
using testing::HasSubstr;

unsigned mode_of(const std::string& path) {
  struct stat info {};
  EXPECT_EQ(::stat(path.c_str(), &info), 0);
  return info.st_mode & 07777U;
}

ino_t inode_of(const std::string& path) {
  struct stat info {};
  EXPECT_EQ(::stat(path.c_str(), &info), 0);
  return info.st_ino;
}

class FilesTest : public testing::Test {
 protected:
  test::TempDirectory directory;
};

TEST_F(FilesTest, MissingFileIsNotAnError) {
  EXPECT_EQ(*read_file(directory / "none"), std::nullopt);
  EXPECT_EQ(*read_file(directory / "none/deeper"), std::nullopt);
  EXPECT_EQ(*list_directory(directory / "none"), std::nullopt);
  EXPECT_TRUE(remove_file(directory / "none"));
}

TEST_F(FilesTest, ReadsProcFilesWithAReportedSizeOfZero) {
  EXPECT_THAT(**read_file("/proc/self/status"), HasSubstr("Name:"));
}

TEST_F(FilesTest, RejectsAFileAboveTheSizeLimit) {
  ASSERT_TRUE(replace_file(directory / "big", std::string(2000, 'x')));

  const auto text = read_file(directory / "big", kib(1));

  ASSERT_FALSE(text);
  EXPECT_EQ(text.error().code, Code::Invalid);
  EXPECT_THAT(text.error().message, HasSubstr("larger than 1.0 KiB"));
}

TEST_F(FilesTest, RejectsPipesAndDevicesWithoutBlocking) {
  ASSERT_EQ(::mkfifo((directory / "pipe").c_str(), 0600), 0);
  for (const std::string& path : {directory / "pipe", std::string("/dev/zero")}) {
    const auto text = read_file(path);
    ASSERT_FALSE(text);
    EXPECT_EQ(text.error().code, Code::Invalid);
    EXPECT_EQ(text.error().message, path + ": not a regular file");
  }
}

TEST_F(FilesTest, ReadingADirectoryFails) {
  EXPECT_FALSE(read_file(directory.path()));
}

TEST_F(FilesTest, ReplacesAtomically) {
  ASSERT_TRUE(replace_file(directory / "conf", "old"));
  const ino_t before = inode_of(directory / "conf");

  ASSERT_TRUE(replace_file(directory / "conf", "new", 0600));

  // A new inode means that existing readers keep seeing the old content.
  EXPECT_NE(inode_of(directory / "conf"), before);
  EXPECT_EQ(**read_file(directory / "conf"), "new");
  EXPECT_EQ(mode_of(directory / "conf"), 0600U);
  EXPECT_THAT(**list_directory(directory.path()), ElementsAre("conf"));
}

TEST_F(FilesTest, IgnoresTheUmask) {
  const mode_t before = ::umask(0077);

  EXPECT_TRUE(replace_file(directory / "deep/er/file", "x", 0644));
  EXPECT_TRUE(make_directory(directory / "open", 0777));

  ::umask(before);
  EXPECT_EQ(mode_of(directory / "deep/er/file"), 0644U);
  EXPECT_EQ(mode_of(directory / "deep/er"), 0755U);
  EXPECT_EQ(mode_of(directory / "open"), 0777U);
}

TEST_F(FilesTest, FailedReplacementLeavesNoTemporaryFile) {
  ASSERT_TRUE(make_directory(directory / "conf/full"));

  const auto replaced = replace_file(directory / "conf", "text");

  EXPECT_FALSE(replaced);
  EXPECT_THAT(**list_directory(directory.path()), ElementsAre("conf"));
}

TEST_F(FilesTest, CannotCreateADirectoryOverAFile) {
  ASSERT_TRUE(replace_file(directory / "thing", "x"));

  EXPECT_THAT(make_directory(directory / "thing").error().message, HasSubstr("not a directory"));
  EXPECT_FALSE(make_directory(directory / "thing/below"));
}

TEST_F(FilesTest, ListsNamesInOrder) {
  for (const char* name : {"b", "c", "a"}) ASSERT_TRUE(replace_file(directory / name, ""));

  EXPECT_THAT(**list_directory(directory.path()), ElementsAre("a", "b", "c"));
}

TEST_F(FilesTest, LockIsExclusiveUntilDestroyed) {
  auto first = FileLock::try_acquire(directory / "lock");
  ASSERT_TRUE(first);

  EXPECT_EQ(FileLock::try_acquire(directory / "lock").error().code, Code::Unavailable);

  { const FileLock moved(std::move(*first)); }
  EXPECT_TRUE(FileLock::try_acquire(directory / "lock"));
}

TEST(WriteAllTest, WaitsForAPipeThatAChildHasMadeNonBlocking) {
  constexpr std::size_t kSize = 200'000;  // More than the pipe holds.
  auto pipe = make_pipe();
  ASSERT_EQ(::fcntl(pipe->write.get(), F_SETFL, O_NONBLOCK), 0);
  auto received = std::async(std::launch::async, [&] {
    std::size_t count = 0;
    for (char byte = 0; ::read(pipe->read.get(), &byte, 1) == 1;) ++count;
    return count;
  });
  EXPECT_TRUE(write_all(pipe->write.get(), std::string(kSize, 'x')));
  pipe->write.close();
  EXPECT_EQ(received.get(), kSize);
}

}  // namespace files_test
}  // namespace skep
