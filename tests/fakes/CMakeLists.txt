skep_library(skep_host_fakes *.cc)
target_link_libraries(skep_host_fakes PUBLIC skep_agent_core)

skep_library(skep_coordinator_fakes coordinator/*.cc)
target_link_libraries(skep_coordinator_fakes PUBLIC skep_coordinator_core PRIVATE skep_host_fakes)

skep_library(skep_softlayer_fake softlayer/*.cc)
target_link_libraries(skep_softlayer_fake
  PUBLIC skep_common
  PRIVATE OpenSSL::Crypto PkgConfig::HTTPLIB)
