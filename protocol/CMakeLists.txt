# Pure code: the message types and their encoding.
skep_library(skep_messages backup/*.cc encoding/*.cc mariadb/*.cc report/*.cc spec/*.cc)
skep_sources(skep_messages options/*.cc)
target_link_libraries(skep_messages PUBLIC skep_common_pure
  PRIVATE $<IF:$<TARGET_EXISTS:msgpack-cxx>,msgpack-cxx,msgpackc-cxx>)  # renamed in version 6

skep_library(skep_protocol transport/*.cc)
target_link_libraries(skep_protocol PUBLIC skep_messages skep_common PRIVATE cppzmq)
