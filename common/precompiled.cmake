# Reading the standard library is a third of the time in which a file compiles, so it is read once
# for all that is not optimized: test programs, and debug builds.  Not for the release: a
# precompiled header of g++ 12 forgets the pragmas with which <string> silences the optimizer's
# false -Warray-bounds, and we want that warning.  The release also shows a missing include.
# -DCMAKE_DISABLE_PRECOMPILE_HEADERS=ON builds without.

if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  # So that ccache sees which one a file uses.
  target_compile_options(house INTERFACE -fpch-preprocess)
else()
  # Clang's are bound to the flags of one target, and the fuzzers have their own.
  set(CMAKE_DISABLE_PRECOMPILE_HEADERS ON)
endif()

# A target NAME that is nothing but the standard headers and those named behind it, for REUSE_FROM.
function(precompile_headers name)
  file(CONFIGURE OUTPUT ${name}.cc CONTENT "")
  add_library(${name} OBJECT ${CMAKE_CURRENT_BINARY_DIR}/${name}.cc)
  target_link_libraries(${name} PRIVATE house)
  target_precompile_headers(${name} PRIVATE
    <algorithm> <array> <charconv> <chrono> <cstdint> <functional> <map> <memory> <optional> <set>
    <span> <string> <string_view> <utility> <variant> <vector> <tl/expected.hpp> ${ARGN})
endfunction()

# Those of NAME for every target in FOLDER and below it that has none yet.
function(reuse_headers name folder)
  get_directory_property(targets DIRECTORY ${folder} BUILDSYSTEM_TARGETS)
  foreach(target ${targets})
    get_target_property(type ${target} TYPE)
    get_target_property(own ${target} PRECOMPILE_HEADERS)
    get_target_property(reused ${target} PRECOMPILE_HEADERS_REUSE_FROM)
    if(NOT own AND NOT reused AND NOT type MATCHES "INTERFACE|UTILITY")
      target_precompile_headers(${target} REUSE_FROM ${name})
    endif()
  endforeach()
  get_directory_property(below DIRECTORY ${folder} SUBDIRECTORIES)
  foreach(one ${below})
    reuse_headers(${name} ${one})
  endforeach()
endfunction()
