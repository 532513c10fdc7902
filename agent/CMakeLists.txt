# Pure code: every decision that the agent makes.
skep_library(skep_agent_core
  clients/*.cc core/*.cc datadir/*.cc effects/*.cc failover/*.cc reconcile/*.cc)
skep_sources(skep_agent_core
  health/*.cc catalog/*.cc live_import/*.cc preconditions/*.cc registration/*.cc
  routing/*.cc site/*.cc workload/*.cc)
skep_sources(skep_agent_core inspect/*.cc uninstall/*.cc)
skep_sources(skep_agent_core reconcilers/host/*/*.cc reconcilers/storage/*.cc reconcilers/storage/*/*.cc
  reconcilers/*.cc reconcilers/erasure/*.cc reconcilers/shared/*.cc)
skep_sources(skep_agent_core reconcilers/docker/*/*.cc reconcilers/certificates/*.cc
  reconcilers/classic/*/*.cc reconcilers/consul/*.cc)
skep_sources(skep_agent_core reconcilers/galera/*/*.cc reconcilers/backup/*.cc reconcilers/proxy/*.cc
  tasks/*.cc tasks/*/*.cc)
target_link_libraries(skep_agent_core PUBLIC skep_messages PRIVATE skep_common simdjson::simdjson)

# The event loop, and the executors and watchers that connect it to the host.
skep_library(skep_agent_runtime runtime/*.cc runtime/*/*.cc EXCLUDE runtime/executor/tls_socket.cc)
# Its <linux/tcp.h> conflicts with <netinet/tcp.h>.
skep_sources(skep_agent_runtime runtime/executor/tls_socket.cc)
target_link_libraries(skep_agent_runtime
  PUBLIC skep_agent_core skep_curl skep_protocol
  PRIVATE OpenSSL::SSL PkgConfig::BLKID PkgConfig::MARIADB SDBusCpp::sdbus-c++)

add_library(skep_agent_main OBJECT cmd/skep_agent.cc)
target_link_libraries(skep_agent_main PUBLIC skep_agent_runtime)
target_precompile_headers(skep_agent_main REUSE_FROM standard_headers)
target_compile_definitions(skep_agent_main PRIVATE SKEP_VERSION="${PROJECT_VERSION}")

add_executable(skep-agent)
target_link_libraries(skep-agent PRIVATE skep_agent_main)
skep_link_for_bundle(skep-agent)

# The same program, linked to run from the build directory.
add_executable(skep-agent-here)
target_link_libraries(skep-agent-here PRIVATE skep_agent_main)

# Backups. The program shares only its SQL client with the agent.
skep_library(skep_backup_core backup/binlog/*.cc backup/catalog/*.cc backup/mariadb/*.cc
  backup/progress/*.cc backup/restic/*.cc backup/restore/*.cc backup/retention/*.cc
  backup/schedule/*.cc)
target_link_libraries(skep_backup_core PUBLIC skep_messages ZLIB::ZLIB)
skep_library(skep_backup
  backup/archive/*.cc backup/commands/*.cc backup/jobs/*.cc backup/scratch/*.cc backup/member/*.cc
  backup/repository/*.cc backup/service/*.cc clients/own_table.cc effects/results.cc
  runtime/executor/abandoned_sql.cc runtime/executor/damaged_status.cc
  runtime/executor/hangups.cc runtime/executor/pinned_path.cc runtime/executor/sql.cc)
target_link_libraries(skep_backup PUBLIC skep_backup_core skep_common
  PRIVATE skep_curl OpenSSL::Crypto PkgConfig::MARIADB)
add_executable(skep-backup cmd/skep_backup.cc)
target_link_libraries(skep-backup PRIVATE skep_backup)
skep_link_for_bundle(skep-backup)

# These programs run inside containers, so they are linked statically. That rules out
# sanitizers, and with them Skep's libraries.
add_executable(skep-run-as cmd/run_as.cc)
add_executable(wsrep-notify cmd/wsrep_notify.cc)
file(GLOB start_sources CONFIGURE_DEPENDS cmd/db_start/*.cc datadir/start_*.cc)
add_executable(skep-db-start ${start_sources}
  backup/mariadb/ddl_log.cc clients/data_files.cc clients/sst_guard.cc
  datadir/contents.cc datadir/token.cc
  ../common/strings.cc ../protocol/mariadb/position.cc ../protocol/mariadb/server_settings.cc)
target_link_libraries(skep-db-start PRIVATE tl::expected)
set_target_properties(skep-db-start PROPERTIES UNITY_BUILD_BATCH_SIZE 0)
foreach(program skep-run-as wsrep-notify skep-db-start)
  target_compile_options(${program} PRIVATE -Wall -Wextra -Werror -Wno-missing-field-initializers
    $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized -Wno-restrict>)
  target_include_directories(${program} PRIVATE ${PROJECT_SOURCE_DIR})
  target_compile_features(${program} PRIVATE cxx_std_20)
  target_link_options(${program} PRIVATE -static-pie)
endforeach()
