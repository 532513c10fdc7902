cmake_minimum_required(VERSION 3.25)
project(skep VERSION 1.2.0 LANGUAGES CXX)

set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
# Skep waits for people, disks and networks. -O2 would take half as long again to compile.
set(CMAKE_CXX_FLAGS_RELEASE "-O1 -DNDEBUG")
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
option(CMAKE_UNITY_BUILD "Compile groups of source files as one translation unit" ON)

find_program(CCACHE ccache)
if(CCACHE)
  # Relative paths let clones share one cache. Precompiled headers need the sloppiness settings
  # (see ccache(1)).
  set(CMAKE_CXX_COMPILER_LAUNCHER
    ${CMAKE_COMMAND} -E env CCACHE_BASEDIR=${PROJECT_SOURCE_DIR} CCACHE_NOHASHDIR=1
    CCACHE_SLOPPINESS=pch_defines,time_macros ${CCACHE})
endif()

# msgpack looks for Boost, whose find module is deprecated
if(POLICY CMP0167)
  cmake_policy(SET CMP0167 NEW)
endif()
find_package(PkgConfig REQUIRED)
find_package(Threads REQUIRED)
find_package(tl-expected REQUIRED)
find_package(fmt REQUIRED)
find_package(spdlog REQUIRED)
find_package(cppzmq REQUIRED)
find_package(msgpack REQUIRED NAMES msgpack-cxx msgpack)
find_package(CURL REQUIRED)
find_package(OpenSSL REQUIRED)
find_package(SQLite3 REQUIRED)
find_package(ZLIB REQUIRED)
find_package(yaml-cpp REQUIRED)
find_package(nlohmann_json REQUIRED)
find_package(simdjson REQUIRED)
find_package(CLI11 REQUIRED)
pkg_check_modules(HTTPLIB REQUIRED IMPORTED_TARGET cpp-httplib)
find_package(sdbus-c++ REQUIRED)
pkg_check_modules(MARIADB REQUIRED IMPORTED_TARGET libmariadb)
pkg_check_modules(PROMETHEUS REQUIRED IMPORTED_TARGET prometheus-cpp-core)
pkg_check_modules(SODIUM REQUIRED IMPORTED_TARGET libsodium)
pkg_check_modules(BLKID REQUIRED IMPORTED_TARGET blkid)

# Compile options and basic libraries for every target.
add_library(skep_options INTERFACE)
target_compile_features(skep_options INTERFACE cxx_std_20)
target_compile_options(skep_options INTERFACE
  -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wsign-conversion -Wnon-virtual-dtor
  -Woverloaded-virtual -Werror
  -Wno-missing-field-initializers  # designated initializers leave the rest at its default
)
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  target_compile_options(skep_options INTERFACE
    -Wno-maybe-uninitialized -Wno-restrict  # g++ 12 false positives in std::variant and std::string
    -Wno-array-bounds -Wno-stringop-overflow -Wno-stringop-overread  # same, with <string> in a PCH
    -fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=  # keeps the checkout's path out of __FILE__
    -Wno-subobject-linkage  # mistakes the sources of a unity build for headers
    # g++ spent an eighth of its time on garbage collection. It now starts that at 1.25 GiB.
    --param=ggc-min-heapsize=655360
    -fpch-preprocess)  # lets ccache see which precompiled header a file uses
else()
  # Clang reports what libstdc++ 12 uses inside std::stable_sort.
  target_compile_options(skep_options INTERFACE -Wno-deprecated-declarations)
endif()
target_include_directories(skep_options INTERFACE ${PROJECT_SOURCE_DIR})
target_link_libraries(skep_options INTERFACE
  tl::expected fmt::fmt nlohmann_json::nlohmann_json Threads::Threads)

set(SKEP_SANITIZE "" CACHE STRING "Sanitizers to build with: address,undefined or thread")
if(SKEP_SANITIZE)
  target_compile_options(skep_options INTERFACE -fsanitize=${SKEP_SANITIZE} -fno-omit-frame-pointer -fno-sanitize-recover=all)
  target_link_options(skep_options INTERFACE -fsanitize=${SKEP_SANITIZE})
  # Catches what sanitizers miss, such as reading an empty optional.
  target_compile_definitions(skep_options INTERFACE _GLIBCXX_ASSERTIONS)
endif()

# Exploit mitigations, which tests/lint/hardening checks. FORTIFY needs an optimized build.
add_compile_options(-fstack-protector-strong -fstack-clash-protection
  "$<$<CONFIG:Release>:SHELL:-U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=2>")
add_link_options(LINKER:-z,relro,-z,now,-z,noexecstack)

include(common/targets.cmake)
skep_precompiled_headers(standard_headers)

add_subdirectory(common)
add_subdirectory(protocol)
add_subdirectory(agent)
add_subdirectory(coordinator)

option(SKEP_TESTS "Build the tests" ON)
if(SKEP_TESTS)
  enable_testing()
  find_package(GTest REQUIRED)
  include(GoogleTest)
  add_subdirectory(tests)
endif()
