set(system_sources
  ca_bundle.cc files.cc log.cc systemd_notifier.cc processes.cc sha256_file.cc spawn.cc
  system_clock.cc system_random.cc x509.cc)

# Pure code: no clock, disk, socket or thread. tests/lint/pure enforces this.
skep_library(skep_common_pure *.cc EXCLUDE ${system_sources})
target_link_libraries(skep_common_pure PRIVATE OpenSSL::Crypto)

skep_library(skep_common ${system_sources})
target_link_libraries(skep_common PUBLIC skep_common_pure PRIVATE OpenSSL::Crypto spdlog::spdlog)
