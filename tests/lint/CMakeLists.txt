skep_test(layers_test layers_test.cc commands_test.cc)

# Pure libraries must not reference any of the system functions in deny.txt.
set(pure_libraries skep_common_pure skep_messages skep_agent_core skep_coordinator_core skep_render
  skep_server_options skep_settings skep_backup_core)
list(TRANSFORM pure_libraries REPLACE "(.+)" "$<TARGET_FILE:\\1>")
set(pure ${CMAKE_CURRENT_SOURCE_DIR}/pure)
set(deny ${CMAKE_CURRENT_SOURCE_DIR}/deny.txt)
add_test(NAME pure_libraries_do_no_io COMMAND ${pure} ${deny} ${pure_libraries})

# The remaining tests show that the check can fail.
skep_library(impure impure.cc)
add_test(NAME every_deny_pattern_matches COMMAND ${pure} --self-test ${deny} $<TARGET_FILE:impure>)
add_test(NAME impure_library_is_reported COMMAND ${pure} ${deny} $<TARGET_FILE:impure>)
set_tests_properties(impure_library_is_reported PROPERTIES
  PASS_REGULAR_EXPRESSION "libimpure.a is not pure: it uses clock_gettime")
add_test(NAME dependency_outside_pure_libraries_is_reported
  COMMAND ${pure} ${deny} $<TARGET_FILE:skep_agent_core>)
set_tests_properties(dependency_outside_pure_libraries_is_reported PROPERTIES
  PASS_REGULAR_EXPRESSION "no pure library defines skep::")
