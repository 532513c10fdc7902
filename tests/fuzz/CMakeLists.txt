set(libraries skep_agent_runtime skep_backup_core skep_dump skep_host_fakes skep_store OpenSSL::Crypto)
skep_test(mutation_test *_test.cc targets/*.cc
  LIBRARIES ${libraries} skep_coordinator_runtime skep_samples)

# libFuzzer needs clang and instrumented libraries, which the `fuzz` preset provides.
if(SKEP_SANITIZE MATCHES fuzzer)
  skep_test_program(fuzzer fuzzer.cc targets/*.cc LIBRARIES ${libraries})
  # Instrumented code compiles slowly, so these files are taken without their libraries.
  target_sources(fuzzer PRIVATE
    ../support/sample_messages.cc
    ../../coordinator/api/control/control_request.cc
    ../../coordinator/pki/authority.cc
    ../../coordinator/state/state_file.cc)
  target_link_options(fuzzer PRIVATE -fsanitize=fuzzer)
endif()
