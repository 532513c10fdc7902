# These tests need root, so tests/integration/run starts them instead of CTest.
skep_test_program(agent_real_test agent_test.cc ../support/chroot_agent.cc
  LIBRARIES skep_agent_runtime)
foreach(name dial disks units)
  skep_test_program(${name}_real_test ${name}_test.cc LIBRARIES skep_agent_runtime)
endforeach()
# table_tasks_test.sh runs this one.
skep_test_program(table_tasks table_tasks.cc LIBRARIES skep_agent_runtime)
skep_test_program(repository_real_test repository_test.cc LIBRARIES skep_backup)

# Runs the disk conformance scenarios on a real machine, with the agent's bundled libraries.
skep_test_program(disk_scenarios disk_scenarios.cc LIBRARIES skep_agent_runtime skep_conformance)
skep_link_for_bundle(disk_scenarios)

skep_test_program(softlayer_serve softlayer/main.cc LIBRARIES skep_softlayer_fake)
