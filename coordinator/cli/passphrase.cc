#include "coordinator/cli/passphrase.h"

#include <unistd.h>

#include <array>
#include <fstream>

#include "common/explanation.h"
#include "common/reasons/state.h"
#include "common/strings.h"
#include "coordinator/cli/terminal.h"

namespace skep::coordinator {
namespace {

constexpr std::size_t kMaxPassphraseBytes = 4096;
/// Whoever obtains an export can guess its passphrase without limit.
constexpr std::size_t kMinPassphraseBytes = 12;

Error passphrase_error(const std::string& message) {
  return refusal(Reason::PassphraseRequired, message + "; nothing was changed",
                 {.fix = {"Type the passphrase at the prompt, or put it on the first line of a "
                          "file and pass --passphrase-file FILE."}});
}

}  // namespace

Secret prompt_without_echo(const char* question) {
  const char* answer = stdin_is_terminal() ? ::getpass(question) : nullptr;
  return Secret(answer == nullptr ? "" : answer);
}

Secret first_line_of_file(const std::string& file) {
  std::array<char, kMaxPassphraseBytes> line{};
  std::ifstream stream(file);
  if (!stream.getline(line.data(), kMaxPassphraseBytes)) return {};
  return Secret(trim(line.data(), "\r"));
}

Result<Secret> read_passphrase(const std::string& file) {
  Secret passphrase = file.empty() ? prompt_without_echo("Passphrase: ") : first_line_of_file(file);
  if (!passphrase.empty()) return passphrase;
  return passphrase_error(file.empty() ? "an encrypted export needs a passphrase"
                                       : "cannot read a passphrase from " + file);
}

Result<Secret> read_new_passphrase(const std::string& file) {
  auto passphrase = read_passphrase(file);
  if (passphrase && passphrase->reveal().size() < kMinPassphraseBytes) {
    return refusal(Reason::PassphraseRequired, "the passphrase is too short; nothing was changed",
                   {.fix = {"Use at least " + plural(kMinPassphraseBytes, "character") + "."}});
  }
  if (passphrase && file.empty() && prompt_without_echo("Repeat it: ") != *passphrase)
    return passphrase_error("the two passphrases differ");
  return passphrase;
}

}  // namespace skep::coordinator
