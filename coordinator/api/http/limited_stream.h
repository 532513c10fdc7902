// A client's connection, with or without TLS, in the form that cpp-httplib reads and writes.

#pragma once

#include <httplib.h>
#include <openssl/ssl.h>

#include <string>

#include "common/openssl.h"
#include "coordinator/api/http/http_listener.h"

namespace skep::coordinator {

/// Fails once the client exceeds HttpLimits, or once `listener` is shut down. The library's own
/// streams have a timeout only for each read, and accept any number of headers.
class LimitedStream : public httplib::Stream {
 public:
  /// `connection` must be non-blocking. The calling thread must block SIGPIPE.
  LimitedStream(int connection, int listener, const HttpLimits& limits, const TlsContext& tls);
  ~LimitedStream() override;

  // read() and write() wait by themselves.
  bool is_readable() const override { return true; }
  bool is_writable() const override { return true; }

  ssize_t read(char* data, std::size_t size) override;
  /// Writes everything, or returns -1.
  ssize_t write(const char* data, std::size_t size) override;

  socket_t socket() const override { return connection_; }
  // HttpRequest does not expose addresses.
  void get_remote_ip_and_port(std::string& /*ip*/, int& /*port*/) const override {}
  void get_local_ip_and_port(std::string& /*ip*/, int& /*port*/) const override {}

 private:
  /// Waits until a failed call on `bio_` can be repeated. Returns false if it cannot be in time.
  bool wait_to_retry(Tick deadline) const;

  int connection_;
  int listener_;
  HttpLimits limits_;
  std::size_t bytes_left_;
  Tick request_deadline_;
  openssl::Bio bio_;  // The socket, behind a TLS filter if there is one.
};

}  // namespace skep::coordinator
