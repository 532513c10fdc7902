# Pure code: every decision that the agent makes.
skep_library(skep_agent_core
  clients/*.cc core/*.cc datadir/*.cc effects/*.cc health/*.cc reconcile/*.cc
  reconcilers/*/*.cc reconcilers/*/*/*.cc)
target_link_libraries(skep_agent_core PUBLIC skep_messages PRIVATE skep_common simdjson::simdjson)

# The event loop, and the executors and watchers that connect it to the host.
skep_library(skep_agent_runtime runtime/*.cc runtime/*/*.cc)
target_link_libraries(skep_agent_runtime
  PUBLIC skep_agent_core skep_protocol
  PRIVATE CURL::libcurl OpenSSL::Crypto PkgConfig::BLKID PkgConfig::MARIADB SDBusCpp::sdbus-c++)

add_library(skep_agent_main OBJECT cmd/skep_agent.cc)
target_link_libraries(skep_agent_main PUBLIC skep_agent_runtime)
target_compile_definitions(skep_agent_main PRIVATE SKEP_VERSION="${PROJECT_VERSION}")

add_executable(skep-agent)
target_link_libraries(skep-agent PRIVATE skep_agent_main)
skep_link_for_bundle(skep-agent)

# The same program, linked to run from the build directory.
add_executable(skep-agent-here)
target_link_libraries(skep-agent-here PRIVATE skep_agent_main)

# Runs inside the database container, so it is linked statically, which rules out sanitizers.
add_executable(wsrep-notify cmd/wsrep_notify.cc)
target_compile_options(wsrep-notify PRIVATE -Wall -Wextra -Werror)
target_include_directories(wsrep-notify PRIVATE ${PROJECT_SOURCE_DIR})
target_compile_features(wsrep-notify PRIVATE cxx_std_20)
target_link_options(wsrep-notify PRIVATE -static)
