#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <thread>

#include "common/descriptor.h"
#include "common/json.h"
#include "common/random.h"
#include "coordinator/api/control/change_lock.h"
#include "coordinator/api/control/coordinator_lock.h"
#include "coordinator/api/control/limits.h"
#include "coordinator/api/control/socket.h"
#include "coordinator/api/control/view_codec.h"
#include "coordinator/model/limits.h"
#include "tests/support/sample_cluster.h"

namespace skep::coordinator {
namespace control_test {

using testing::HasSubstr;

Tick tick() {
  return SystemClock().now().tick;
}

/// Returns a connection on which `line` was sent, or a closed descriptor if connecting fails.
Descriptor connect_and_send(const std::string& path, const std::string& line) {
  Descriptor socket(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  sockaddr_un name{};
  name.sun_family = AF_UNIX;
  path.copy(static_cast<char*>(name.sun_path), sizeof(name.sun_path) - 1);
  const timeval timeout{.tv_sec = 20, .tv_usec = 0};
  ::setsockopt(socket.get(), SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
  if (::connect(socket.get(), reinterpret_cast<const sockaddr*>(&name), sizeof name) != 0)
    return {};
  // The server may close the connection before everything is sent.
  [[maybe_unused]] const ssize_t sent =
      ::send(socket.get(), line.data(), line.size(), MSG_NOSIGNAL);
  return socket;
}

std::string round_trip(const std::string& path, const std::string& line) {
  const Descriptor socket = connect_and_send(path, line);
  std::string text;
  std::array<char, 4096> buffer;
  for (ssize_t count = 0; (count = ::read(socket.get(), buffer.data(), buffer.size())) > 0;) {
    text.append(buffer.data(), static_cast<std::size_t>(count));
  }
  return text;
}

class ControlTest : public testing::Test {
 protected:
  ControlTest() {
    std::string pattern = (std::filesystem::temp_directory_path() / "skep-XXXXXX").string();
    directory = mkdtemp(pattern.data());
  }
  ~ControlTest() override { std::filesystem::remove_all(directory); }

  static LockHolder holder_for_up() {
    return current_process_holder("skep up", sample::utc("2026-11-23T02:11:40Z"));
  }

  /// Sends `request` from another thread while pumping `lock`.
  Result<Json> call(CoordinatorLock& lock, const ControlRequest& request) {
    Result<Json> response = Error{Code::Internal, "no response"};
    std::atomic<bool> finished = false;
    std::jthread reader([&] {
      response = call_coordinator(directory, request, kControlTimeout);
      finished = true;
    });
    while (!finished) lock.pump(tick());
    return response;
  }

  /// Sends arbitrary bytes and returns everything that the server writes back.
  std::string send_raw(CoordinatorLock& lock, const std::string& line) {
    std::string response;
    std::atomic<bool> finished = false;
    std::jthread client([&] {
      response = round_trip(directory + "/control.sock", line);
      finished = true;
    });
    while (!finished) lock.pump(tick());
    return response;
  }

  std::string directory;
};

TEST_F(ControlTest, NewClientWakesTheLoopButWaitingClientDoesNot) {
  auto lock = CoordinatorLock::acquire_for_reading(directory);
  ASSERT_TRUE(lock);
  const auto is_readable = [&] {
    pollfd entry{.fd = lock->descriptor(), .events = POLLIN, .revents = 0};
    return ::poll(&entry, 1, 0) > 0;
  };
  EXPECT_FALSE(is_readable());
  const Descriptor reader =
      connect_and_send(directory + "/control.sock", encode(ViewRequest{}) + "\n");
  ASSERT_TRUE(reader.is_open());
  EXPECT_TRUE(is_readable());
  // Accept the client and read its request. There is no view to return yet.
  for (int i = 0; i < 2; ++i) lock->pump(tick());
  EXPECT_FALSE(is_readable());
}

TEST_F(ControlTest, RefusesSecondChangingCommandAndNamesTheHolder) {
  auto first = CoordinatorLock::acquire_for_change(directory, holder_for_up());
  ASSERT_TRUE(first);
  const auto second = CoordinatorLock::acquire_for_change(directory, holder_for_up());
  ASSERT_FALSE(second);
  EXPECT_EQ(second.error().code, Code::Unavailable);
  const auto holder = read_holder(directory);
  ASSERT_TRUE(holder);
  EXPECT_EQ(holder->command, "skep up");
  EXPECT_EQ(holder->since, sample::utc("2026-11-23T02:11:40Z"));
}

/// Starts an orphaned process, and returns once it holds the lock.
void leave_orphan(const std::string& directory, const std::string& command) {
  const pid_t caller = ::fork();
  if (caller == 0) {
    if (::fork() == 0) {
      const auto held =
          CoordinatorLock::acquire_for_change(directory, current_process_holder(command, Utc{}));
      for (;;) ::pause();
    }
    while (!read_holder(directory)) std::this_thread::yield();
    ::_exit(0);
  }
  ::waitpid(caller, nullptr, 0);
}

TEST_F(ControlTest, TakesOverFromOrphanOfSameCommand) {
  leave_orphan(directory, "skep up");
  EXPECT_TRUE(CoordinatorLock::acquire_for_change(directory, holder_for_up()));
}

TEST_F(ControlTest, LeavesOrphanOfOtherCommandRunning) {
  leave_orphan(directory, "skep down");
  const auto second = CoordinatorLock::acquire_for_change(directory, holder_for_up());
  ASSERT_FALSE(second);
  EXPECT_EQ(second.error().code, Code::Unavailable);
  ::kill(read_holder(directory)->pid, SIGKILL);
}

TEST_F(ControlTest, ReleasesLockOnDestruction) {
  { ASSERT_TRUE(CoordinatorLock::acquire_for_change(directory, holder_for_up())); }
  EXPECT_FALSE(read_holder(directory));
  EXPECT_TRUE(CoordinatorLock::acquire_for_change(directory, holder_for_up()));
}

TEST_F(ControlTest, ReplacesStaleSocket) {
  std::ofstream(directory + "/control.sock") << "stale";
  std::ofstream(directory + "/holder") << "{\"pid\": 1";
  EXPECT_FALSE(read_holder(directory));
  EXPECT_TRUE(CoordinatorLock::acquire_for_reading(directory));
}

TEST_F(ControlTest, BindFailureIsNotReportedAsHeldLock) {
  std::filesystem::create_directories(directory + "/control.sock/in the way");
  const auto lock = CoordinatorLock::acquire_for_change(directory, holder_for_up());
  ASSERT_FALSE(lock);
  EXPECT_EQ(lock.error().code, Code::Internal) << lock.error().message;
}

// Regression: a read-only disk was reported as another command with PID 0.
TEST_F(ControlTest, UnwritableLockFileIsNotReportedAsHeldLock) {
  std::filesystem::create_symlink("lock", directory + "/lock");
  const auto lock = CoordinatorLock::acquire_for_change(directory, holder_for_up());
  ASSERT_FALSE(lock);
  EXPECT_EQ(lock.error().code, Code::Refused) << lock.error().message;
}

TEST_F(ControlTest, HolderServesItsView) {
  auto lock = CoordinatorLock::acquire_for_change(directory, holder_for_up());
  ASSERT_TRUE(lock);
  EXPECT_FALSE(CoordinatorLock::acquire_for_reading(directory));
  lock->publish(sample::degraded());
  View running = sample::degraded();
  running.elapsed = kObserveTimeout;
  lock->publish(running);

  const auto response = call(*lock, ViewRequest{});

  ASSERT_TRUE(response) << response.error().message;
  const auto view = decode_view(json_at(*response, "view"));
  ASSERT_TRUE(view) << view.error().message;
  EXPECT_EQ(encode_view(*view), encode_view(running));
}

TEST_F(ControlTest, OnlyReadOnlyHolderYields) {
  auto lock = CoordinatorLock::acquire_for_reading(directory);
  ASSERT_TRUE(lock);
  EXPECT_FALSE(lock->yield_requested());
  ASSERT_TRUE(call(*lock, YieldRequest{}));
  EXPECT_TRUE(lock->yield_requested());

  { const CoordinatorLock gone = std::move(*lock); }
  auto change = CoordinatorLock::acquire_for_change(directory, holder_for_up());
  ASSERT_TRUE(change);
  ASSERT_TRUE(call(*change, YieldRequest{}));
  EXPECT_FALSE(change->yield_requested());
}

TEST_F(ControlTest, ChangingCommandTakesLockFromReader) {
  auto reader = CoordinatorLock::acquire_for_reading(directory);
  ASSERT_TRUE(reader);
  std::optional<CoordinatorLock> lock(std::move(*reader));
  bool acquired = false;
  {
    std::jthread other([&] {
      acquired = CoordinatorLock::acquire_for_change(directory, holder_for_up()).has_value();
    });
    while (!lock->yield_requested()) lock->pump(tick());
    lock.reset();
  }
  EXPECT_TRUE(acquired);
}

TEST_F(ControlTest, SocketIsPrivateByDefault) {
  const auto lock = CoordinatorLock::acquire_for_reading(directory);
  ASSERT_TRUE(lock);
  struct stat status {};
  ASSERT_EQ(::stat((directory + "/control.sock").c_str(), &status), 0);
  EXPECT_EQ(status.st_mode & 0777U, 0600U);
}

TEST_F(ControlTest, CallFailsImmediatelyWithoutServer) {
  const auto response = call_coordinator(directory, ViewRequest{}, kControlTimeout);
  ASSERT_FALSE(response);
  EXPECT_EQ(response.error().code, Code::Unavailable);
}

TEST_F(ControlTest, RespondsToUnknownOrMalformedRequest) {
  auto lock = CoordinatorLock::acquire_for_reading(directory);
  ASSERT_TRUE(lock);
  EXPECT_THAT(send_raw(*lock, "{\"method\": \"money\"}\n"), HasSubstr("unknown method: money"));
  EXPECT_THAT(send_raw(*lock, "money\n"), HasSubstr("invalid JSON"));
}

TEST_F(ControlTest, DropsOversizedRequest) {
  auto lock = CoordinatorLock::acquire_for_reading(directory);
  ASSERT_TRUE(lock);
  EXPECT_EQ(send_raw(*lock, std::string(2 * kMaxControlRequestSize.count, 'x')), "");
}

TEST_F(ControlTest, OnlyServiceAcceptsChanges) {
  auto lock = CoordinatorLock::acquire_for_change(directory, holder_for_up());
  ASSERT_TRUE(lock);
  const auto refused = call(*lock, ChangeRequest{UpRequest{}});
  ASSERT_TRUE(refused);
  EXPECT_THAT(json_string(*refused, "error"), HasSubstr("no service"));

  ControlRequest received = ViewRequest{};
  Peer caller;
  lock->set_request_handler([&](const ControlRequest& request, const Peer& peer) {
    received = request;
    caller = peer;
    return Json{{"number", 1}};
  });
  const ControlRequest down = ChangeRequest{DownRequest{.purge = true}};
  ASSERT_TRUE(call(*lock, down));
  EXPECT_EQ(received, down);
  EXPECT_EQ(caller.pid, ::getpid());
  EXPECT_EQ(caller.uid, ::getuid());
}

TEST_F(ControlTest, IgnoresChangeWhoseClientTimedOut) {
  auto lock = CoordinatorLock::acquire_for_change(directory, holder_for_up());
  ASSERT_TRUE(lock);
  int handled = 0;
  lock->set_request_handler([&](const ControlRequest&, const Peer&) {
    ++handled;
    return Json{{"number", 1}};
  });
  // The socket is not pumped here, as happens between two runs of the service.
  const auto response = call_coordinator(directory, ChangeRequest{DownRequest{}}, Duration{1});
  ASSERT_FALSE(response);
  EXPECT_EQ(response.error().code, Code::TimedOut);
  EXPECT_THAT(response.error().message, HasSubstr("suspended (Ctrl-Z), terminate it"));
  for (int i = 0; i < 3; ++i) lock->pump(tick());
  EXPECT_EQ(handled, 0);
  EXPECT_TRUE(call(*lock, ChangeRequest{DownRequest{}}));
  EXPECT_EQ(handled, 1);
}

TEST_F(ControlTest, ApprovedOrdersRoundTrip) {
  const ControlRequest up =
      ChangeRequest{UpRequest{.approved_orders = {{NodeId("sw1"), "5f1d"}, {NodeId("sw2"), "a0"}}},
                    std::string(64, 'a')};
  const auto received = decode_control_request(encode(up));
  ASSERT_TRUE(received);
  EXPECT_EQ(*received, up);
  // Approvals for 50 nodes with the longest names fit in one request.
  ChangeRequest many{UpRequest{}, {}};
  for (int i = 0; i < 50; ++i) {
    std::get<UpRequest>(many.request)
        .approved_orders[NodeId(std::string(61, 'n') + std::to_string(10 + i))] =
        std::string(32, 'f');
  }
  EXPECT_LT(encode(many).size(), kMaxControlRequestSize.count / 2);
  EXPECT_TRUE(decode_control_request(encode(many)));
}

TEST_F(ControlTest, RejectsMalformedApproval) {
  for (const char* value : {"true", "1", "\"all\"", "[\"sw1\"]", "null"}) {
    const auto received = decode_control_request(
        std::string(
            R"({"method": "change", "request": {"kind": "up", "until": "serving", "approved_orders": )") +
        value + R"(, "may_order": true}})");
    EXPECT_FALSE(received) << value;
  }
}

TEST_F(ControlTest, OperationRequestsRoundTrip) {
  const NodeId node("sw2");
  for (const Request& request : std::vector<Request>{
           OperateRequest{.operation = RestartParams{{node}, true}, .token = "7"},
           OperateRequest{.abort_operation = 14},
           CommandRequest{CommandParams{"Import a.sql", true, "skep import", 71, "7"}},
           UpRequest{.confirmed_removals = {node}, .backup_confirmed = true}}) {
    const ControlRequest sent = ChangeRequest{request};
    const auto received = decode_control_request(encode(sent));
    ASSERT_TRUE(received);
    EXPECT_EQ(*received, sent);
  }
}

TEST_F(ControlTest, ReadsTheRequestsOfVersion1WhichHadTheKeysOfAllKinds) {
  const auto stored = decode_change_request(
      R"({"kind": "recover", "until": "serving", "purge": false, "lose_after": 7, "pause": [],
          "missing": ["sw3"], "confirmed_off": ["sw3"], "operation": null, "token": ""})");
  EXPECT_EQ(stored.value().request, Request(RecoverRequest{7, {NodeId("sw3")}, {NodeId("sw3")}}));
}

TEST_F(ControlTest, HandsOverOnlyTheFollowedOperation) {
  auto lock = CoordinatorLock::acquire_for_change(directory, holder_for_up());
  ASSERT_TRUE(lock);
  View following;
  following.followed_operation = 14;
  lock->publish(following);
  EXPECT_FALSE(json_bool(*call(*lock, HandOverRequest{13}), "following"));
  EXPECT_FALSE(lock->hand_over_requested());
  EXPECT_TRUE(json_bool(*call(*lock, HandOverRequest{14}), "following"));
  EXPECT_TRUE(lock->hand_over_requested());
  lock->publish(View{});
  lock->publish(following);
  EXPECT_FALSE(lock->hand_over_requested()) << "the run that aborts must not be ended too";
}

TEST_F(ControlTest, GroupCanUseSocketButNotListDirectory) {
  std::ofstream(directory + "/ledger.db") << "secret";
  const auto lock = CoordinatorLock::acquire_for_service(directory, holder_for_up(),
                                                         SocketAccess{.group = ::getgid()});
  ASSERT_TRUE(lock);
  struct stat status {};
  ASSERT_EQ(::stat((directory + "/control.sock").c_str(), &status), 0);
  EXPECT_EQ(status.st_mode & 0777U, 0660U);
  ASSERT_EQ(::stat(directory.c_str(), &status), 0);
  EXPECT_EQ(status.st_mode & 0777U, 0710U);
}

TEST(ViewCodecTest, RoundTripsSampleViews) {
  for (const View& view : {sample::starting(), sample::brought_up(), sample::degraded(),
                           sample::refused(), sample::not_created()}) {
    const std::string text = dump_json(encode_view(view));
    const auto document = parse_json(text);
    ASSERT_TRUE(document);
    const auto decoded = decode_view(*document);
    ASSERT_TRUE(decoded) << decoded.error().message;
    EXPECT_EQ(dump_json(encode_view(*decoded)), text);
  }
}

TEST(ViewCodecTest, SurvivesAnyDocument) {
  const std::string good = dump_json(encode_view(sample::degraded()));
  constexpr std::uint64_t kSeed = 7;
  SCOPED_TRACE("seed " + std::to_string(kSeed));
  SeededRandom random(kSeed);
  for (int round = 0; round < 500; ++round) {
    std::string text = good;
    for (int i = 0; i < 4; ++i) {
      text[static_cast<std::size_t>(random.below(text.size()))] =
          "0123456789\"{}[],:x-"[static_cast<std::size_t>(random.below(19))];
    }
    if (const auto document = parse_json(text)) {
      [[maybe_unused]] const auto view = decode_view(*document);
    }
  }
}

}  // namespace control_test
}  // namespace skep::coordinator
