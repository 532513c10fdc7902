#include "agent/backup/repository/retrying_repository.h"

#include <gtest/gtest.h>

#include <csignal>

#include "tests/fakes/fake_repository.h"

namespace skep::backup {
namespace retrying_repository_test {

using namespace std::chrono_literals;

/// Breaks off each download after `lengths.front()` bytes, until none are left.
class BreakingRepository : public FakeRepository {
 public:
  Result<void> download(const Record& record, const Consumer& consume) override {
    if (lengths.empty()) return FakeRepository::download(record, consume);
    std::string& content = entries.begin()->second.content;
    const std::string whole = std::exchange(content, content.substr(0, lengths.front()));
    lengths.erase(lengths.begin());
    (void)FakeRepository::download(record, consume);
    content = whole;
    return repository_error(Reason::RepositoryUnreachable, {});
  }

  std::vector<std::size_t> lengths;
};

class RetryingRepositoryTest : public testing::Test, public Clock {
 protected:
  void SetUp() override {
    std::signal(SIGPIPE, SIG_IGN);
    stream.snapshot = inner.add(stream, "0123456789").value();
  }
  Now now() const override { return {Tick(waited), Utc{}}; }
  void fail_for(Duration time, ReasonCode reason = Reason::RepositoryUnreachable) {
    inner.failure = repository_error(reason, {});
    outage_end = waited + time;
  }

  Duration waited{};
  Duration outage_end{};
  StreamRecord stream;
  BreakingRepository inner;
  RetryingRepository repository{inner, *this, [this](Duration time) {
                                  waited += time;
                                  if (waited >= outage_end) inner.failure.reset();
                                }};
};

TEST_F(RetryingRepositoryTest, WaitsOnlyOnceTheRepositoryHasAnswered) {
  fail_for(1min);
  EXPECT_FALSE(repository.catalog());
  inner.failure.reset();
  ASSERT_TRUE(repository.catalog());
  fail_for(1h);
  EXPECT_TRUE(repository.add(stream));
  fail_for(1h, Reason::RepositoryLocked);
  EXPECT_EQ(repository.read(stream, kib(1)), "0123456789");
}

TEST_F(RetryingRepositoryTest, GivesUpOnOtherErrorsAndAfterHours) {
  ASSERT_TRUE(repository.catalog());
  fail_for(1min, Reason::RepositoryFull);
  EXPECT_EQ(repository.add(stream).error().reason, Reason::RepositoryFull);
  fail_for(24h);
  EXPECT_EQ(repository.read(stream, kib(1)).error().reason, Reason::RepositoryUnreachable);
  EXPECT_EQ(waited, RetryingRepository::kRetryTimeout);
}

TEST_F(RetryingRepositoryTest, ADownloadContinuesWhereItBrokeOff) {
  ASSERT_TRUE(repository.catalog());
  inner.lengths = {4, 2, 4, 9};
  EXPECT_EQ(repository.read(stream, kib(1)), "0123456789");
}

TEST_F(RetryingRepositoryTest, AConsumerMayStopEarly) {
  inner.entries.begin()->second.content.resize(mib(8).count);
  EXPECT_TRUE(repository.download(stream, [](int) { return Result<void>{}; }));
  EXPECT_EQ(repository.read(stream, kib(1)).error().code, Code::Corrupt);
}

TEST_F(RetryingRepositoryTest, NeverCallsAProducerTwice) {
  ASSERT_TRUE(repository.catalog());
  int calls = 0;
  EXPECT_FALSE(repository.upload(stream, [&](int) -> Result<void> {
    ++calls;
    return repository_error(Reason::RepositoryUnreachable, {});
  }));
  EXPECT_EQ(calls, 1);
}

}  // namespace retrying_repository_test
}  // namespace skep::backup
