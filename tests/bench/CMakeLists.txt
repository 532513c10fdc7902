add_executable(bench_bare bare.cc)
target_compile_features(bench_bare PRIVATE cxx_std_20)
target_link_libraries(bench_bare PRIVATE cppzmq spdlog::spdlog CURL::libcurl SDBusCpp::sdbus-c++)

add_executable(bench_orders orders/main.cc)
target_link_libraries(bench_orders PRIVATE skep_sim_orders)

add_executable(bench_agents agents/main.cc)
target_link_libraries(bench_agents PRIVATE skep_coordinator_core skep_protocol cppzmq)
