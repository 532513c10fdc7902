// Tests for extracting the last line of a console log.

#include "coordinator/providers/local/console.h"

#include <gtest/gtest.h>

namespace skep::coordinator::local {
namespace console_test {

TEST(Console, ReturnsLastLineWithoutEscapeSequences) {
  EXPECT_EQ(last_console_line("[    1.2] Run /init as init process\r\nLoading, please wait...\r\n"),
            "Loading, please wait...");
  EXPECT_EQ(last_console_line("\x1b[0;32m  OK  \x1b[0m Reached target\r\n\x1bM\r\n[***  ]\r\n"),
            "  OK   Reached target");
}

TEST(Console, HandlesTruncatedInput) {
  EXPECT_EQ(last_console_line(""), "");
  EXPECT_EQ(last_console_line("a word\n\x1b["), "a word");
  EXPECT_EQ(last_console_line("a word\n\x1b"), "a word");
  EXPECT_EQ(last_console_line("a word\n(initramfs)"), "(initramfs)");
}

}  // namespace console_test
}  // namespace skep::coordinator::local
