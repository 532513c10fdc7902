#include "coordinator/cli/export_file.h"

#include <utility>

#include "common/files.h"
#include "common/reasons/state.h"
#include "coordinator/cli/passphrase.h"
#include "coordinator/model/errors.h"
#include "coordinator/state/encryption.h"

namespace skep::coordinator {

Result<StateFile> read_export(const std::string& file, const std::string& passphrase_file,
                              const std::vector<std::string>& alternatives) {
  ASSIGN_OR_RETURN(auto text, read_file(file, kMaxStateExportSize));
  if (!text) return Error{Code::NotFound, file + ": no such file"};
  if (is_encrypted_export(*text)) {
    ASSIGN_OR_RETURN(const auto passphrase, read_passphrase(passphrase_file));
    auto plain = decrypt_export(*text, passphrase);
    if (!plain && plain.error().reason == Reason::DecryptionFailed)
      plain = with_fix(std::move(plain), alternatives);
    if (!plain) return std::move(plain).error().within(file);
    *text = std::move(*plain);
  } else if (!passphrase_file.empty()) {
    // Anyone can forge a plain export, and the operator expects an authenticated one.
    return Error{Code::Refused,
                 file + " is not an encrypted export; nothing was changed",
                 Reason::DecryptionFailed,
                 {.fix = {"If it was never encrypted, import it without --passphrase-file."}}};
  }
  auto state = decode_state(*text);
  if (!state) return std::move(state).error().within(file);
  return state;
}

}  // namespace skep::coordinator
