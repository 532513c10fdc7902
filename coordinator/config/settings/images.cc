// Declares the sections `classic` and `registries`.

#include "coordinator/config/settings/tables.h"

namespace skep::coordinator::config {

Settings image_settings(Config& config) {
  return {
      {.key = "classic",
       .type = Type::Section,
       .description = "Settings for `swarm: classic`.",
       .starter = "Settings for `swarm: classic`."},
      {.key = "classic.manager_image",
       .type = Type::Image,
       .member = &config.classic.manager_image,
       .description =
           "The image of the managers with `swarm: classic`: a name, the path of an uncompressed "
           "`docker save` archive (FILE.tar), or `none`. The database does not need the "
           "managers. A change to or from `none` restarts Docker on the servers, one at a time.",
       .computed_default = "swarm:1.2.9, or `none` for the provider local",
       .examples = {"swarm:1.2.9", "none"},
       .starter = "or the path of an archive, or none"},
      {.key = "registries",
       .type = Type::Section,
       .description =
           "Images named skep/... come with Skep, which copies them to the nodes over SSH. Each "
           "node pulls any other image from its registry. This section maps the host of a "
           "registry, such as docker.io or r.example.com:5000, to its login.",
       .schema = R"({
           "additionalProperties": {"type": "object", "required": ["user", "password"]}})"},
  };
}

Settings registry_settings(RegistryAccount& account) {
  return {
      {.key = "registries.*.user",
       .type = Type::Text,
       .member = &account.user,
       .description = "The user name."},
      {.key = "registries.*.password",
       .type = Type::Password,
       .shown = password_source_text(account.password),
       .secret = true,
       .description =
           "Either `{file: PATH}` or `{command: [PROGRAM, ARGUMENT]}`. `skep up` and `skep "
           "replace` read it, and keep a copy for the service.",
       .examples = {"{file: registry.secret}"}},
  };
}

}  // namespace skep::coordinator::config
