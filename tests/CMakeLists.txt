# Tests link the optimized product, but are not optimized themselves, so that they compile faster.
add_library(test_options INTERFACE)
target_compile_options(test_options INTERFACE $<$<CONFIG:Release>:-O0> -U_FORTIFY_SOURCE)
target_link_libraries(test_options INTERFACE skep_options GTest::gmock_main)
skep_precompiled_headers(test_headers <gmock/gmock.h> <gtest/gtest.h>)
target_link_libraries(test_headers PRIVATE test_options)
set(SKEP_HEADERS standard_headers)  # The libraries below are optimized like the product.

# A header rather than a definition, so that ccache can share all other files between clones.
file(CONFIGURE OUTPUT generated/source_root.h
  CONTENT "#define SOURCE_ROOT \"${PROJECT_SOURCE_DIR}\"\n")
target_include_directories(test_options INTERFACE ${CMAKE_CURRENT_BINARY_DIR}/generated)

# skep_test_program(NAME PATTERN... LIBRARIES LIBRARY...)
#
# Defines an unoptimized program for tests. See skep_sources() for the patterns.
function(skep_test_program name)
  cmake_parse_arguments(ARG "" "" "LIBRARIES" ${ARGN})
  add_executable(${name})
  skep_sources(${name} ${ARG_UNPARSED_ARGUMENTS})
  target_link_libraries(${name} PRIVATE ${ARG_LIBRARIES} test_options)
  target_precompile_headers(${name} REUSE_FROM test_headers)
endfunction()

# Like skep_test_program(), and registers the program's GoogleTest cases with CTest.
function(skep_test name)
  skep_test_program(${name} ${ARGN})
  gtest_discover_tests(${name} DISCOVERY_MODE PRE_TEST DISCOVERY_TIMEOUT 60)
endfunction()

skep_library(skep_samples support/sample_*.cc)
target_link_libraries(skep_samples PUBLIC skep_coordinator_core skep_render)

foreach(folder fakes sim unit fuzz lint e2e)
  add_subdirectory(${folder})
endforeach()

# These programs are built only by the suites that use them.
foreach(folder integration bench)
  add_subdirectory(${folder} EXCLUDE_FROM_ALL)
endforeach()
