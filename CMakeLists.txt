cmake_minimum_required(VERSION 3.25)
project(skep VERSION 0.1.0 LANGUAGES CXX)

set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_FLAGS_RELEASE "-O2 -DNDEBUG")
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)

find_program(CCACHE ccache)
if(CCACHE)
  # Paths relative to the checkout, so that one clone's cache serves the next.  Precompiled headers
  # are cached only with that sloppiness (ccache(1)).
  set(CMAKE_CXX_COMPILER_LAUNCHER
    ${CMAKE_COMMAND} -E env CCACHE_BASEDIR=${PROJECT_SOURCE_DIR} CCACHE_NOHASHDIR=1
    CCACHE_SLOPPINESS=pch_defines,time_macros ${CCACHE})
endif()

find_package(PkgConfig REQUIRED)
find_package(Threads REQUIRED)
find_package(tl-expected REQUIRED)
find_package(fmt REQUIRED)
find_package(spdlog REQUIRED)
find_package(cppzmq REQUIRED)
find_package(msgpack REQUIRED)
find_package(CURL REQUIRED)
find_package(OpenSSL REQUIRED)
find_package(SQLite3 REQUIRED)
find_package(yaml-cpp REQUIRED)
find_package(nlohmann_json REQUIRED)
find_package(simdjson REQUIRED)
find_package(CLI11 REQUIRED)
pkg_check_modules(HTTPLIB REQUIRED IMPORTED_TARGET cpp-httplib)
find_package(sdbus-c++ REQUIRED)
pkg_check_modules(MARIADB REQUIRED IMPORTED_TARGET libmariadb)
pkg_check_modules(PROMETHEUS REQUIRED IMPORTED_TARGET prometheus-cpp-core)
pkg_check_modules(BLKID REQUIRED IMPORTED_TARGET blkid)

# What every target of ours is built with.
add_library(house INTERFACE)
target_compile_features(house INTERFACE cxx_std_20)
target_compile_options(house INTERFACE
  -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wsign-conversion -Wnon-virtual-dtor -Woverloaded-virtual -Werror
  -Wno-missing-field-initializers  # designated initializers leave the rest at its default
  $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)  # g++ 12 sees ghosts in std::variant and in json
target_include_directories(house INTERFACE ${PROJECT_SOURCE_DIR})
target_link_libraries(house INTERFACE tl::expected)

set(SKEP_SANITIZE "" CACHE STRING "Sanitizers to build with: address,undefined or thread")
if(SKEP_SANITIZE)
  target_compile_options(house INTERFACE -fsanitize=${SKEP_SANITIZE} -fno-omit-frame-pointer -fno-sanitize-recover=all)
  target_link_options(house INTERFACE -fsanitize=${SKEP_SANITIZE})
  # An empty optional that is read, an index beyond size() within capacity(): no sanitizer sees those.
  target_compile_definitions(house INTERFACE _GLIBCXX_ASSERTIONS)
endif()

include(common/precompiled.cmake)
add_subdirectory(common)
add_subdirectory(protocol)
add_subdirectory(agent)
add_subdirectory(coordinator)

# What the manual pages name; the programs run from where they are built.
include(GNUInstallDirs)
install(FILES packaging/operating.md DESTINATION ${CMAKE_INSTALL_DATADIR}/doc/skep)
install(FILES packaging/man/skep.1 DESTINATION ${CMAKE_INSTALL_MANDIR}/man1)
install(FILES packaging/man/skep.yaml.5 DESTINATION ${CMAKE_INSTALL_MANDIR}/man5)
install(FILES packaging/man/skep-agent.8 DESTINATION ${CMAKE_INSTALL_MANDIR}/man8)

option(SKEP_TESTS "Build the tests" ON)
if(SKEP_TESTS)
  enable_testing()
  find_package(GTest REQUIRED)
  include(GoogleTest)
  add_subdirectory(tests)
endif()

if(CMAKE_BUILD_TYPE STREQUAL Debug)
  precompile_headers(standard_headers)
  reuse_headers(standard_headers ${PROJECT_SOURCE_DIR})
endif()
