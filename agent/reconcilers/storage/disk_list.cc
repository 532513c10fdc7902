#include "agent/reconcilers/storage/disk_list.h"

#include <nlohmann/json.hpp>

#include "agent/reconcilers/shared/disk_claim.h"

namespace skep::agent {

std::string disks_to_json(const std::vector<Disk>& disks) {
  nlohmann::ordered_json list = nlohmann::ordered_json::array();
  for (const Disk& disk : disks) {
    list.push_back({{"device", disk.device},
                    {"serial", disk.serial},
                    {"place", disk.bus},
                    {"size_bytes", disk.size.count},
                    {"may_be_given", is_eligible(disk)},
                    {"words", describe(disk)}});
  }
  // A serial or a label may hold any byte.
  return list.dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace);
}

}  // namespace skep::agent
