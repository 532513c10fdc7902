# Bundles the console and embeds it in a library. Nothing is written to the source directory.
find_program(NODE node REQUIRED)
find_program(NPM npm REQUIRED)

set(here ${CMAKE_CURRENT_SOURCE_DIR})
add_custom_command(OUTPUT packages.stamp
  COMMAND ${CMAKE_COMMAND} -E copy ${here}/package.json ${here}/package-lock.json .
  COMMAND ${NPM} ci --ignore-scripts --prefer-offline --no-audit --no-fund --no-update-notifier
  COMMAND ${CMAKE_COMMAND} -E touch packages.stamp
  DEPENDS package.json package-lock.json
  COMMENT "Installing the console's npm packages")

file(GLOB_RECURSE sources CONFIGURE_DEPENDS src/*)
add_custom_command(OUTPUT assets.cc
  COMMAND ${NODE} ${here}/build.js
  DEPENDS build.js ${sources} packages.stamp
  COMMENT "Bundling the console")

add_library(skep_web STATIC ${CMAKE_CURRENT_BINARY_DIR}/assets.cc)
target_link_libraries(skep_web PUBLIC skep_options)
target_compile_options(skep_web PRIVATE -Wno-overlength-strings)
set_target_properties(skep_web PROPERTIES UNITY_BUILD OFF)
