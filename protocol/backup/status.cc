#include "protocol/backup/status.h"

#include "common/reasons/backup.h"

namespace skep::protocol {

Error backup_service_down(const NodeId& node) {
  return {Code::Unavailable,
          "the backup service is not running on " + node.value,
          Reason::BackupServiceDown,
          {.cause = "Without skep-backup.service, the node can neither back up nor restore.",
           .fix = {"skep logs " + node.value + " --container backup",
                   "skep ssh " + node.value + " -- systemctl restart skep-backup"}}};
}

}  // namespace skep::protocol
