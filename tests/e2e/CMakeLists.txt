skep_test_program(bank bank.cc LIBRARIES PkgConfig::MARIADB)

add_executable(lose_power lose_power.cc)
target_link_libraries(lose_power PRIVATE skep_options)
