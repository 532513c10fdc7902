#include "coordinator/cli/live_screen.h"

#include <sys/ioctl.h>
#include <termios.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <cstdlib>
#include <thread>
#include <utility>

#include "common/mailbox.h"
#include "common/strings.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/embedded/cluster_reader.h"
#include "coordinator/model/limits.h"

namespace skep::coordinator {
namespace {

/// Views normally arrive every second.
constexpr Duration kScreenStaleAfter{5'000};

/// Uses the terminal's alternate screen, and reads single keys, for as long as it exists.
class FullScreen {
 public:
  FullScreen() {
    // A background process would be stopped if it changed the input mode.
    const pid_t foreground = ::tcgetpgrp(STDIN_FILENO);
    termios mode{};
    if ((foreground < 0 || foreground == ::getpgrp()) && ::tcgetattr(STDIN_FILENO, &mode) == 0) {
      saved_mode_ = mode;
      // This also disables Ctrl-Z: a suspended process could not hand over the coordinator lock.
      mode.c_lflag &= ~static_cast<tcflag_t>(ICANON | ECHO | ISIG);
      mode.c_cc[VMIN] = mode.c_cc[VTIME] = 0;
      ::tcsetattr(STDIN_FILENO, TCSANOW, &mode);
    }
    print("\x1b[?1049h");
  }
  FullScreen(const FullScreen&) = delete;
  FullScreen& operator=(const FullScreen&) = delete;
  ~FullScreen() {
    print("\x1b[?1049l");
    if (saved_mode_) ::tcsetattr(STDIN_FILENO, TCSANOW, &*saved_mode_);
  }

  /// Returns true if q or Ctrl-C was pressed. Does not block.
  bool quit_pressed() const {
    std::array<char, 64> keys{};
    if (!saved_mode_ || ::read(STDIN_FILENO, keys.data(), keys.size()) <= 0) return false;
    return std::string_view(keys.data(), keys.size()).find_first_of("q\x03") != std::string::npos;
  }

  /// Returns false if the terminal is gone.
  bool draw(const std::string& text, const std::string& footer) {
    winsize size{};
    ::ioctl(STDOUT_FILENO, TIOCGWINSZ, &size);
    // Turn off line wrapping, so that each line takes exactly one row.
    std::string frame = "\x1b[?7l\x1b[H";
    for (const std::string& line : fit_to_height(split_lines(text), size.ws_row))
      frame += "\x1b[K" + line + "\n";
    frame += "\x1b[J";
    if (size.ws_row > 0) frame += "\x1b[" + std::to_string(size.ws_row) + "H";
    frame += footer + "\x1b[?7h";
    return std::exchange(frame_, frame) == frame || print(frame);
  }

 private:
  std::optional<termios> saved_mode_;
  std::string frame_;
};

/// Draws the newest of `views` until the operator quits or `stop` is requested. Returns the last.
std::optional<View> draw_views(const Invocation& invocation, ScreenRenderer render,
                               Mailbox<View>& views, const std::stop_token& stop) {
  FullScreen screen;
  std::optional<View> view;
  Tick received_at{};
  while (!stop.stop_requested() && !interrupted() && !screen.quit_pressed()) {
    const Tick now = SystemClock().now().tick;
    if (auto next = views.try_take()) {
      view = std::move(next);
      received_at = now;
    }
    const Style style = result_style(invocation);
    std::string footer = "Press q to quit.";
    if (view && now - received_at >= kScreenStaleAfter) {
      const std::string age = short_age(now - received_at);
      footer.insert(0, paint(style, Color::Bad, "STALE: no update for " + age + ". "));
    }
    if (!screen.draw(view ? render(*view, style) : "Waiting for the nodes…", footer)) break;
    std::this_thread::sleep_for(kLoopInterval);
  }
  return view;
}

}  // namespace

bool can_show_live(const Invocation& invocation) {
  const char* terminal = std::getenv("TERM");
  const bool dumb = terminal != nullptr && std::string_view(terminal) == "dumb";
  return !invocation.json && stdout_is_terminal() && !dumb;
}

Result<std::optional<View>> show_live(const Invocation& invocation, const ClusterContext& context,
                                      ScreenRenderer render) {
  catch_interrupts();
  Mailbox<View> views(1);
  std::optional<View> last;
  // With its own thread, the display keeps responding while the coordinator does not.
  std::jthread display([&](const std::stop_token& stop) {
    last = draw_views(invocation, render, views, stop);
    if (!stop.stop_requested() && !interrupted()) std::raise(SIGINT);
  });
  const auto watched = watch_view(context, [&](const View& view) {
    views.put(sanitize_view(view));
    return true;
  });
  display.request_stop();
  display.join();
  if (!watched && !interrupted()) return watched.error();
  if (last) print(render(*last, result_style(invocation)));
  return last;
}

}  // namespace skep::coordinator
