// The target for the signing requests of nodes. An input is DER, because mutations of the PEM text
// would rarely get past the base64 decoder.

#include <openssl/x509v3.h>

#include <memory>

#include "common/check.h"
#include "coordinator/pki/authority.h"
#include "tests/fuzz/targets/targets.h"

namespace skep::fuzz {
namespace {

/// Asks to be a CA and a TLS client, under the name "intruder".
constexpr std::string_view kHostileRequest = R"(
-----BEGIN CERTIFICATE REQUEST-----
MIIBFzCBvgIBADATMREwDwYDVQQDDAhpbnRydWRlcjBZMBMGByqGSM49AgEGCCqG
SM49AwEHA0IABMLaW2B1P6B6vUXyEAdJ3lfQ7gdyMUA3wWC8oxSdN4twqK+rMTaw
P2kuMntw8mD0XoIgd84J2jIbvQJjW/ILCL+gSTBHBgkqhkiG9w0BCQ4xOjA4MBMG
A1UdEQQMMAqCCGludHJ1ZGVyMAwGA1UdEwQFMAMBAf8wEwYDVR0lBAwwCgYIKwYB
BQUHAwIwCgYIKoZIzj0EAwIDSAAwRQIgLcnLdX19gH6x7Hx+Dtb83DXTqGCxpNoq
Ui6M6N/o9iMCIQDWdIkvZ9jCchMM5eyfYU/agNL0mVEOquWsqgzjQs1PJw==
-----END CERTIFICATE REQUEST-----
)";

std::string request_to_der(std::string_view pem) {
  const openssl::Request request(
      PEM_read_bio_X509_REQ(openssl::reader(pem).get(), nullptr, nullptr, nullptr));
  return openssl::written_by([&](BIO* out) { i2d_X509_REQ_bio(out, request.get()); });
}

std::string request_to_pem(std::string_view der) {
  const auto* bytes = reinterpret_cast<const unsigned char*>(der.data());
  return openssl::written_by(
      [&](BIO* out) { PEM_write_bio(out, PEM_STRING_X509_REQ, "", bytes, std::ssize(der)); });
}

bool sign_request(const coordinator::Authority& authority, std::string_view der) {
  const coordinator::CertificateProfile profile{
      .common_name = "sw1", .names = {"sw1"}, .lifetime = std::chrono::hours(1)};
  const auto pem = authority.sign(request_to_pem(der), profile, Utc{});
  if (!pem) return false;
  const x509::Description issued = x509::describe(*pem)->front();
  CHECK(issued.subject == "CN=sw1" && issued.names == std::vector<std::string>{"DNS:sw1"},
        "the request chose a name");
  const openssl::Certificate certificate(
      PEM_read_bio_X509(openssl::reader(*pem).get(), nullptr, nullptr, nullptr));
  CHECK(X509_check_ca(certificate.get()) == 0 &&
            X509_get_extended_key_usage(certificate.get()) == XKU_SSL_SERVER,
        "the request chose a usage");
  return true;
}

}  // namespace

Target certificate_request() {
  const auto authority =
      std::make_shared<coordinator::Authority>(*coordinator::Authority::create("fuzz", Utc{}));
  return {{request_to_der(kHostileRequest)},
          [authority](std::string_view input) { return sign_request(*authority, input); }};
}

}  // namespace skep::fuzz
