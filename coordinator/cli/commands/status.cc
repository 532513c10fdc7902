// skep status [--watch] [--exit-code]: every node in one table.

#include "coordinator/cli/render/status.h"

#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/commands/look.h"
#include "coordinator/cli/commands/terminal.h"

namespace skep::coordinator {
namespace {

std::vector<std::string> lines_of(const std::string& text) {
  std::vector<std::string> lines;
  for (std::size_t at = 0; at < text.size();) {
    const auto end = text.find('\n', at);
    lines.push_back(text.substr(at, end - at));
    at = end == std::string::npos ? text.size() : end + 1;
  }
  return lines;
}

/// What `--exit-code` asks for; without it all is well that was shown.
int status_of(const Call& call, const View& view) {
  const bool well = as_wanted(view) && view.verdict.gravity != Gravity::Critical;
  return static_cast<int>(call.exit_code && !well ? Exit::NotAsWanted : Exit::Done);
}

int watch_status(const Call& call, const Place& place) {
  catch_interrupts();
  Canvas canvas;
  // Who ends it before the first picture does not know that all is well.
  int status = static_cast<int>(call.exit_code ? Exit::Interrupted : Exit::Done);
  const bool draws = !call.json && stdout_is_terminal() && stderr_is_terminal();
  const auto watched = watch(place, [&](const View& seen) {
    const View view = cleaned(seen);
    status = status_of(call, view);
    if (call.json) return print(to_json(status_document(view)) + "\n");
    if (!draws) return print(status_text(view, result_style(call)) + "\n");
    canvas.draw(lines_of(status_text(view, result_style(call))));
    return true;
  });
  if (watched || interrupted()) return status;
  return fail(call, place.config.cluster, watched.error());
}

}  // namespace

int status_command(const Call& call) {
  auto opened = open_place(call);
  if (const int* status = std::get_if<int>(&opened)) return *status;
  const Place& place = *std::get<std::unique_ptr<Place>>(opened);
  if (call.watch) return watch_status(call, place);
  const auto seen = look(place);
  if (!seen) return fail(call, place.config.cluster, seen.error());
  const View view = cleaned(*seen);
  if (call.json) {
    print_document(status_document(view));
  } else {
    print(status_text(view, result_style(call)));
  }
  return status_of(call, view);
}

}  // namespace skep::coordinator
