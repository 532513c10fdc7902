#include "coordinator/state/encryption.h"

#include <gmock/gmock.h>

#include "common/reasons/state.h"

namespace skep::coordinator {
namespace encryption_test {

TEST(EncryptionTest, OnlyTheUnmodifiedFileAndItsPassphraseDecrypt) {
  const Secret passphrase("correct horse");
  const auto file = encrypt_export("the cluster's secrets", passphrase);
  ASSERT_TRUE(file);
  EXPECT_TRUE(is_encrypted_export(*file));
  EXPECT_THAT(*file, testing::Not(testing::HasSubstr("secrets")));
  EXPECT_EQ(decrypt_export(*file, passphrase).value_or(""), "the cluster's secrets");

  std::string modified = *file;
  modified.back() ^= 1;
  for (const auto& result :
       {decrypt_export(*file, Secret("wrong horse")), decrypt_export(modified, passphrase),
        decrypt_export(file->substr(0, 30), passphrase)}) {
    ASSERT_FALSE(result);
    EXPECT_EQ(result.error().reason, Reason::DecryptionFailed);
  }
}

}  // namespace encryption_test
}  // namespace skep::coordinator
