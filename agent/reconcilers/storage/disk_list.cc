#include "agent/reconcilers/storage/disk_list.h"

#include <nlohmann/json.hpp>

#include "agent/reconcilers/shared/disk_claim.h"

namespace skep::agent {

std::string disks_to_json(const std::vector<Disk>& disks) {
  nlohmann::ordered_json list = nlohmann::ordered_json::array();
  for (const Disk& disk : disks) {
    list.push_back({{"device", disk.device},
                    {"serial", disk.serial},
                    {"bus_path", disk.bus},
                    {"size_bytes", disk.size.count},
                    {"eligible", is_eligible(disk)},
                    {"description", describe(disk)},
                    {"aliases", disk.aliases}});
  }
  // Serial numbers and labels can contain invalid UTF-8.
  return list.dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace);
}

}  // namespace skep::agent
