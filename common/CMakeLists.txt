set(system_sources
  ca_bundle.cc files.cc log.cc systemd_notifier.cc processes.cc sha256_file.cc spawn.cc
  system_clock.cc system_random.cc x509.cc)

# Pure code: no clock, disk, socket or thread. tests/lint/pure enforces this.
skep_library(skep_common_pure *.cc EXCLUDE curl.cc ${system_sources})
target_link_libraries(skep_common_pure PRIVATE OpenSSL::Crypto)

skep_library(skep_common ${system_sources})
target_link_libraries(skep_common PUBLIC skep_common_pure PRIVATE OpenSSL::Crypto spdlog::spdlog)

skep_library(skep_curl curl.cc)
target_link_libraries(skep_curl PUBLIC skep_common_pure CURL::libcurl)

# The table of reason codes is generated from their lists.
foreach(list agent host storage certificates docker galera clients preconditions health
    policy operations state commands providers backup)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS reasons/${list}.h)
  file(READ reasons/${list}.h text)
  string(REGEX MATCHALL "REASON\\([A-Za-z0-9]+\\)" codes "${text}")
  string(APPEND includes "#include \"common/reasons/${list}.h\"\n")
  string(JOIN " " entries ${entries} ${codes})
endforeach()
file(CONFIGURE OUTPUT generated/all_reasons.h
  CONTENT "${includes}#define SKEP_FOR_EACH_REASON(REASON) ${entries}\n")
target_include_directories(skep_common_pure PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/generated)
