skep_test_program(bank bank.cc LIBRARIES PkgConfig::MARIADB)
skep_test_program(provider_trial provider_trial.cc LIBRARIES skep_providers)

add_executable(lose_power lose_power.cc)
target_link_libraries(lose_power PRIVATE skep_options)
