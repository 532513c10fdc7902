# Functions that define Skep's libraries from source directories.

# skep_sources(TARGET PATTERN... [EXCLUDE FILE...])
#
# Adds the source files that match the glob patterns to TARGET, as one translation unit. File-local
# names must therefore be unique among them, within a namespace.
#
# Each unit instantiates and compiles the same templates again, which takes about 10 s. A unit should
# have 3,000 to 8,000 lines: smaller ones slow down a full build, and larger ones an incremental one.
function(skep_sources target)
  cmake_parse_arguments(ARG "" "" "EXCLUDE" ${ARGN})
  file(GLOB sources CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} ${ARG_UNPARSED_ARGUMENTS})
  list(REMOVE_ITEM sources ${ARG_EXCLUDE})
  target_sources(${target} PRIVATE ${sources})
  list(GET ARG_UNPARSED_ARGUMENTS 0 first_pattern)
  string(REGEX REPLACE "[^a-z0-9]+" "_" unit "${target}/${first_pattern}")
  set_target_properties(${target} PROPERTIES UNITY_BUILD_MODE GROUP)
  set_source_files_properties(${sources} PROPERTIES UNITY_GROUP ${unit})
endfunction()

# skep_library(NAME PATTERN... [EXCLUDE FILE...])
#
# Defines a static library with the project's compile options and the precompiled headers that
# SKEP_HEADERS names. See skep_sources() for the patterns, and for adding further units.
function(skep_library name)
  add_library(${name} STATIC)
  skep_sources(${name} ${ARGN})
  target_link_libraries(${name} PUBLIC skep_options)
  target_precompile_headers(${name} REUSE_FROM ${SKEP_HEADERS})
endfunction()

# skep_precompiled_headers(NAME [HEADER...])
#
# Precompiles the common standard headers and the given ones, and uses them for the libraries that
# follow in this directory.
function(skep_precompiled_headers name)
  file(CONFIGURE OUTPUT ${name}.cc CONTENT "")
  add_library(${name} OBJECT EXCLUDE_FROM_ALL ${CMAKE_CURRENT_BINARY_DIR}/${name}.cc)
  target_link_libraries(${name} PRIVATE skep_options)
  target_precompile_headers(${name} PRIVATE
    <algorithm> <array> <charconv> <chrono> <cstdint> <deque> <filesystem> <functional> <map>
    <memory> <optional> <set> <span> <string> <string_view> <thread> <utility> <variant> <vector>
    <fmt/format.h> <nlohmann/json.hpp> <tl/expected.hpp> ${ARGN})
  if(CCACHE)
    # Outside its depend mode, ccache returns the old result if only comments have changed. g++ then
    # does not recognize the header for `#pragma once`, and reads it a second time.
    set_target_properties(${name} PROPERTIES CXX_COMPILER_LAUNCHER
      "${CMAKE_COMMAND};-E;env;CCACHE_DEPEND=1;${CMAKE_CXX_COMPILER_LAUNCHER}")
  endif()
  set(SKEP_HEADERS ${name} PARENT_SCOPE)
endfunction()

# Links TARGET to run from /opt/skep with the loader and libraries that packaging/bundle puts
# there, so that it does not depend on the libraries of the host.
function(skep_link_for_bundle target)
  # DT_RPATH, unlike the newer DT_RUNPATH, also applies to indirect dependencies.
  target_link_options(${target} PRIVATE
    LINKER:--dynamic-linker=/opt/skep/lib/ld-linux-x86-64.so.2 LINKER:--disable-new-dtags)
  # The absolute path is needed where /proc is not mounted, because $ORIGIN is unknown there.
  set_target_properties(${target} PROPERTIES BUILD_RPATH "$ORIGIN/../lib:/opt/skep/lib")
endfunction()
