// Serves a FakeSoftLayer over HTTP or HTTPS on the loopback interface.

#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <thread>

#include "tests/fakes/softlayer/fake_softlayer.h"

namespace skep::lab {

class SoftLayerServer {
 public:
  struct Tls {
    std::string certificate;  // Both are paths. If they are empty, the server uses plain HTTP.
    std::string key;
  };

  /// Port 0 picks a free port. `service` must outlive the server, which calls it under a lock.
  SoftLayerServer(fakes::FakeSoftLayer& service, int port, Tls tls = {});
  SoftLayerServer(const SoftLayerServer&) = delete;
  SoftLayerServer& operator=(const SoftLayerServer&) = delete;
  ~SoftLayerServer();

  /// Returns a URL such as "http://127.0.0.1:8080/rest/v3.1/", or "" if binding failed.
  std::string base() const;

  /// Runs `work` under that lock, so that it can safely access the service.
  void locked(const std::function<void()>& work);

  /// Moves the service's clock forward.
  void advance(Duration time);

  /// The delay before each response. Set it while no request is in progress.
  std::atomic<Duration> response_delay{Duration{0}};
  std::string token_response;  // The response to POST /identity/token.

 private:
  struct Http;
  void handle_request(const void* request, void* response);

  fakes::FakeSoftLayer& service_;
  std::mutex mutex_;
  Duration clock_offset_{0};
  bool tls_ = false;
  int port_ = -1;
  std::unique_ptr<Http> http_;
  std::thread thread_;
};

/// Returns the fingerprint that `ssh-keygen -l -E md5` prints, or "" for an invalid key.
std::string md5_fingerprint(const std::string& public_key);

}  // namespace skep::lab
