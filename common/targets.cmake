# Functions that define Skep's libraries from source directories.

# skep_sources(TARGET PATTERN... [EXCLUDE FILE...])
#
# Adds the source files that match the glob patterns to TARGET. The files of one directory form one
# unity translation unit, so file-local names must be unique within a directory.
function(skep_sources target)
  cmake_parse_arguments(ARG "" "" "EXCLUDE" ${ARGN})
  file(GLOB sources CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} ${ARG_UNPARSED_ARGUMENTS})
  list(REMOVE_ITEM sources ${ARG_EXCLUDE})
  target_sources(${target} PRIVATE ${sources})
  set_target_properties(${target} PROPERTIES UNITY_BUILD_MODE GROUP)
  foreach(source ${sources})
    file(RELATIVE_PATH path ${PROJECT_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR}/${source})
    cmake_path(GET path PARENT_PATH directory)
    string(MAKE_C_IDENTIFIER ${directory} group)
    set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${group})
  endforeach()
endfunction()

# skep_library(NAME PATTERN... [EXCLUDE FILE...])
#
# Defines a static library with the project's compile options. See skep_sources() for the arguments.
function(skep_library name)
  add_library(${name} STATIC)
  skep_sources(${name} ${ARGN})
  target_link_libraries(${name} PUBLIC skep_options)
  target_precompile_headers(${name} REUSE_FROM standard_headers)
endfunction()

# skep_precompiled_headers(NAME [HEADER...])
#
# Defines a target for REUSE_FROM that precompiles the common standard headers and the given ones.
function(skep_precompiled_headers name)
  file(CONFIGURE OUTPUT ${name}.cc CONTENT "")
  add_library(${name} OBJECT EXCLUDE_FROM_ALL ${CMAKE_CURRENT_BINARY_DIR}/${name}.cc)
  target_link_libraries(${name} PRIVATE skep_options)
  target_precompile_headers(${name} PRIVATE
    <algorithm> <array> <charconv> <chrono> <cstdint> <deque> <filesystem> <functional> <map>
    <memory> <optional> <set> <span> <string> <string_view> <thread> <utility> <variant> <vector>
    <fmt/format.h> <nlohmann/json.hpp> <tl/expected.hpp> ${ARGN})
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
