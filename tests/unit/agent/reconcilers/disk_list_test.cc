#include "agent/reconcilers/storage/disk_list.h"

#include <gtest/gtest.h>

namespace skep::agent {
namespace disk_list_test {

TEST(DiskList, ReportsWhetherEachDiskIsEligible) {
  const Disk backup{.device = "/dev/vdb",
                    .serial = "SK-0007",
                    .bus = "pci-0000:00:07.0",
                    .size = gib(8),
                    .signatures = {{.type = "ext4", .label = "backup", .uuid = "7d0c"}},
                    .aliases = {"/dev/sdf"}};
  Disk root = backup;
  root.device = "/dev/vda";
  root.in_use = true;
  EXPECT_EQ(disks_to_json({backup}),
            R"([{"device":"/dev/vdb","serial":"SK-0007","bus_path":"pci-0000:00:07.0",)"
            R"("size_bytes":8589934592,"eligible":true,)"
            R"("description":"/dev/vdb  8.0 GiB  serial SK-0007  ext4 \"backup\" UUID 7d0c",)"
            R"("aliases":["/dev/sdf"]}])");
  EXPECT_NE(disks_to_json({root}).find(R"("eligible":false)"), std::string::npos);
  EXPECT_EQ(disks_to_json({}), "[]");
}

TEST(DiskList, ToleratesInvalidUtf8InASerial) {
  EXPECT_NE(disks_to_json({{.device = "/dev/vdb", .serial = "\xff\n"}}).find("\\n"),
            std::string::npos);
}

}  // namespace disk_list_test
}  // namespace skep::agent
