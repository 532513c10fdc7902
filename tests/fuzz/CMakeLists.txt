skep_test(mutation_test *_test.cc LIBRARIES skep_coordinator_runtime skep_samples)

# The libFuzzer programs need clang and instrumented libraries: use the `fuzz` preset.
if(SKEP_SANITIZE MATCHES fuzzer)
  file(GLOB fuzzers CONFIGURE_DEPENDS *_fuzz.cc)
  foreach(source ${fuzzers})
    cmake_path(GET source STEM name)
    add_executable(${name} ${source})
    target_link_libraries(${name} PRIVATE skep_coordinator_runtime)
    target_link_options(${name} PRIVATE -fsanitize=fuzzer)
  endforeach()
endif()
