#include "coordinator/api/console/token.h"

#include <openssl/crypto.h>

#include "common/files.h"
#include "common/random.h"
#include "common/strings.h"
#include "coordinator/pki/account_store.h"
#include "coordinator/pki/random_secret.h"

namespace skep::coordinator {
namespace {

constexpr const char* kTokenFile = "/console.token";
constexpr std::size_t kMinTokenLength = 32;

}  // namespace

Result<Secret> read_console_token(const std::string& directory) {
  ASSIGN_OR_RETURN(const auto text, read_file(directory + kTokenFile));
  Secret token{std::string(first_line(text.value_or("")))};
  if (token.reveal().size() >= kMinTokenLength) return token;
  return Error{Code::NotFound, "there is no token in " + directory + kTokenFile};
}

Result<void> replace_console_token(const std::string& directory) {
  SystemRandom random;
  return store_copy(directory, directory + kTokenFile, random_password(random) + "\n");
}

Result<void> ensure_console_token(const std::string& directory) {
  const auto token = read_console_token(directory);
  if (token) return {};
  if (token.error().code != Code::NotFound) return token.error();
  return replace_console_token(directory);
}

bool has_console_token(const std::string& directory, const Secret& authorization) {
  const auto token = read_console_token(directory);
  if (!token) return false;
  const std::string expected = "Bearer " + token->reveal();
  const std::string& given = authorization.reveal();
  return given.size() == expected.size() &&
         CRYPTO_memcmp(given.data(), expected.data(), expected.size()) == 0;
}

}  // namespace skep::coordinator
