# The real SQLite ledger on a simulated disk that can lose unsynced writes.
skep_library(skep_sim_storage storage/*.cc)
target_link_libraries(skep_sim_storage PUBLIC skep_store PRIVATE SQLite::SQLite3)

# Models of hosts, Docker, Consul and Galera.
skep_library(skep_sim_models models/*.cc)
target_link_libraries(skep_sim_models PUBLIC skep_host_fakes)

# The cluster simulator: the product's agent and coordinator cores in a simulated environment.
skep_library(skep_sim *.cc invariants/*.cc EXCLUDE main.cc)
target_link_libraries(skep_sim PUBLIC skep_sim_models skep_sim_storage skep_coordinator_fakes)
add_executable(sim main.cc)
target_link_libraries(sim PRIVATE skep_sim)
# The simulator spends much of its time allocating strings. Sanitizers have their own allocator.
if(NOT SKEP_SANITIZE)
  target_link_libraries(sim PRIVATE mimalloc)
endif()

foreach(bug disk-looks-empty data-looks-empty position-is-stale intent-is-dropped)
  add_test(NAME simulation_finds_${bug} COMMAND sim --inject-bug ${bug} --seed 1 --runs 2000)
endforeach()

add_test(NAME simulation_rebuilds_classic_swarm
  COMMAND sim --operation rebuild --swarm classic --runs 1 --seed 1)

# Conformance scenarios run against the models here, and against real processes in
# tests/integration and tests/e2e.
skep_library(skep_conformance conformance/*.cc EXCLUDE conformance/main.cc)
target_link_libraries(skep_conformance PUBLIC skep_sim_models skep_common)
skep_test_program(scenarios conformance/main.cc LIBRARIES skep_conformance)
file(GLOB scenario_files CONFIGURE_DEPENDS conformance/scenarios/*.txt)
foreach(file ${scenario_files})
  cmake_path(GET file STEM name)
  add_test(NAME model_${name} COMMAND scenarios ${file})
endforeach()
add_test(NAME wrong_scenario_is_reported
  COMMAND scenarios ${CMAKE_CURRENT_SOURCE_DIR}/conformance/wrong_scenario.txt)
set_tests_properties(wrong_scenario_is_reported PROPERTIES
  PASS_REGULAR_EXPRESSION "line 5, see: 1: expected Synced of 1, got non-Primary")

# The SoftLayer ordering simulator: API faults, and a process that can crash at any point.
skep_library(skep_sim_orders orders/*.cc EXCLUDE orders/main.cc)
target_link_libraries(skep_sim_orders PUBLIC skep_providers skep_softlayer_fake)
skep_test_program(orders orders/main.cc LIBRARIES skep_sim_orders)
add_test(NAME order_simulation COMMAND orders --runs 300 --seed 1)

# Two paired clusters, as far as the agents' rules for their roles are concerned.
skep_library(skep_sim_sites sites/*.cc EXCLUDE sites/main.cc)
target_link_libraries(skep_sim_sites PUBLIC skep_agent_core skep_common)
skep_test_program(sites sites/main.cc LIBRARIES skep_sim_sites)
add_test(NAME site_simulation COMMAND sites --runs 1000 --seed 1)
