// Declares the section `replica_of`.

#include <chrono>

#include "coordinator/config/settings/tables.h"

namespace skep::coordinator::config {

Settings replica_of_settings(Config& config) {
  ReplicaOfConfig& replica = config.replica_of;
  const Settings table{
      {.key = "replica_of",
       .type = Type::Section,
       .description =
           "Makes this cluster a replica of another. Its first `skep up` copies the primary's "
           "data from that cluster's backups. It needs a backup repository of its own. Afterwards, "
           "only `skep replica` changes its role: this section does not demote a promoted "
           "cluster."},
      {.key = "replica_of.pairing_file",
       .type = Type::Text,
       .member = &replica.pairing_file,
       .description = "The path of the file that `skep replica add` has written on the primary. It "
                      "is secret, and is only read to seed the cluster. Required."},
      {.key = "replica_of.delay",
       .type = Type::Period,
       .range = between(Duration{0}, std::chrono::days(30)),
       .member = &replica.delay,
       .description = "How far the replica stays behind on purpose, so that it can be stopped "
                      "before a mistake. A promotable replica cannot have a delay.",
       .examples = {"1h"}},
  };
  return shown_if(replica.enabled(), table);
}

}  // namespace skep::coordinator::config
