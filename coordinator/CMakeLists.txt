# Pure code: turns the operator's MariaDB options into those of the members.
skep_library(skep_server_options options/*.cc)
target_link_libraries(skep_server_options PUBLIC skep_messages)

# Pure code: the declarations of the keys of skep.yaml.
skep_library(skep_settings config/settings/*.cc)
target_link_libraries(skep_settings PUBLIC skep_messages)

skep_library(skep_dump import/dump/*.cc)
target_link_libraries(skep_dump PUBLIC skep_common)

skep_precompiled_headers(coordinator_headers
  <coordinator/model/policy_input.h> <coordinator/model/view/view.h> <protocol/messages.h>)

# Pure code: every cluster-wide decision. The simulator links this library.
skep_library(skep_coordinator_core model/*.cc model/*/*.cc health/*.cc)
skep_sources(skep_coordinator_core policy/*.cc policy/*/*.cc)
skep_sources(skep_coordinator_core core/*.cc preflight/*.cc operations/*.cc operations/*/*.cc)
target_link_libraries(skep_coordinator_core PUBLIC skep_messages skep_server_options skep_settings)

skep_library(skep_store store/*.cc)
target_link_libraries(skep_store PUBLIC skep_coordinator_core PRIVATE skep_common SQLite::SQLite3)

add_compile_definitions(SKEP_VERSION="${PROJECT_VERSION}")

skep_library(skep_config config/*.cc)
target_link_libraries(skep_config
  PUBLIC skep_server_options skep_settings skep_protocol
  PRIVATE yaml-cpp)
# `skep init` refers editors to this file, which has the same place in the tarball.
configure_file(${PROJECT_SOURCE_DIR}/packaging/schema/skep.yaml.json
  ${PROJECT_BINARY_DIR}/share/skep/schema/skep.yaml.json COPYONLY)

add_subdirectory(web)

# Pure code: terminal and JSON output.
skep_library(skep_render render/*.cc render/*/*.cc)
target_link_libraries(skep_render PUBLIC skep_coordinator_core)

skep_library(skep_providers providers/*.cc providers/*/*.cc ssh/*.cc)
target_link_libraries(skep_providers
  PUBLIC skep_config skep_coordinator_core
  PRIVATE skep_curl OpenSSL::Crypto PkgConfig::HTTPLIB)

# `skep serve --install` writes these systemd files, so they are embedded in the program.
function(read_systemd_file name variable)
  set(path ${PROJECT_SOURCE_DIR}/packaging/systemd/${name})
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${path})
  file(READ ${path} ${variable})
  return(PROPAGATE ${variable})
endfunction()
read_systemd_file(skep-coordinator@.service SKEP_UNIT)
read_systemd_file(skep-coordinator-local.conf SKEP_LOCAL_DROP_IN)
read_systemd_file(skep-coordinator-credential.conf SKEP_CREDENTIAL_DROP_IN)
read_systemd_file(skep-coordinator-credential-copy.conf SKEP_CREDENTIAL_COPY_DROP_IN)
read_systemd_file(skep-sysusers.conf SKEP_USERS)
configure_file(systemd/packaged.cc.in packaged.cc @ONLY)

skep_library(skep_coordinator_runtime api/*.cc api/*/*.cc pki/*.cc runtime/*.cc
  alerts/*.cc state/*.cc systemd/*.cc)
target_sources(skep_coordinator_runtime PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/packaged.cc)
target_link_libraries(skep_coordinator_runtime
  PUBLIC skep_providers skep_store
  PRIVATE skep_curl OpenSSL::SSL PkgConfig::HTTPLIB PkgConfig::PROMETHEUS PkgConfig::SODIUM)

skep_library(skep_service backup/*.cc cluster/*.cc embedded/*.cc inputs/*.cc remote/*.cc
  service/*.cc service/*/*.cc)
target_link_libraries(skep_service PUBLIC skep_coordinator_runtime skep_render PRIVATE skep_web)

skep_library(skep_cli cli/*.cc cli/parser/*.cc import/*.cc import/live/*.cc set_aside/*.cc
  uninstall/*.cc verify/*.cc EXCLUDE cli/main.cc)
skep_sources(skep_cli cli/commands/*.cc cli/commands/*/*.cc)
target_link_libraries(skep_cli PUBLIC skep_service skep_dump PRIVATE CLI11::CLI11)

add_executable(skep cli/main.cc)
target_link_libraries(skep PRIVATE skep_cli)
