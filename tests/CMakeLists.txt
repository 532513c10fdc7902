# What is tested is the release; the tests themselves need not be fast, and compile sooner so.
add_library(test_house INTERFACE)
target_compile_options(test_house INTERFACE $<$<CONFIG:Release>:-O0>)
target_link_libraries(test_house INTERFACE house GTest::gmock_main)
precompile_headers(test_headers <gmock/gmock.h> <gtest/gtest.h>)
target_link_libraries(test_headers PRIVATE test_house)

# In a header, so that all that does not include it compiles alike in every clone.
file(CONFIGURE OUTPUT made/source_root.h CONTENT "#define SOURCE_ROOT \"${PROJECT_SOURCE_DIR}\"\n")
target_include_directories(test_house INTERFACE ${CMAKE_CURRENT_BINARY_DIR}/made)

# A test program: unit tests that need no root, no ports and no sleep.
function(skep_test name)
  cmake_parse_arguments(T "" "" "SOURCES;LIBRARIES" ${ARGN})
  add_executable(${name} ${T_SOURCES})
  target_link_libraries(${name} PRIVATE ${T_LIBRARIES} test_house)
  target_precompile_headers(${name} REUSE_FROM test_headers)
  gtest_discover_tests(${name} DISCOVERY_MODE PRE_TEST DISCOVERY_TIMEOUT 60)
endfunction()

foreach(part common protocol agent/core agent/host agent/cluster agent/runtime coordinator/core coordinator/provider coordinator/program tidy sim fuzz bench)
  string(REPLACE "/" "_" file ${part})
  include(${file}.cmake OPTIONAL)
endforeach()
