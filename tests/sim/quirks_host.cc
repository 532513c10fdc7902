// Quirks of a host's operating system and installed software.

#include <array>
#include <string>

#include "agent/reconcilers/host/resolv/facts.h"
#include "common/reasons/host.h"
#include "common/reasons/policy.h"
#include "common/reasons/storage.h"
#include "tests/sim/quirk.h"

namespace skep::sim {
namespace {

constexpr const char* kNotSynchronized = "00000000,,0,0.0,0,0,0,0,0,0,1,1,0.0,Not synchronised\n";

using agent::RunTool;

constexpr const char* kDpkgJournal = "/var/lib/dpkg/updates/0001";
constexpr const char* kResolvConf = "/etc/resolv.conf";
constexpr const char* kFstab = "/etc/fstab";
constexpr const char* kFstabLine = "/dev/vda2 /opt/mysql ext4 defaults 0 2\n";

void listen(const QuirkTarget& target, const std::string& address, const std::string& process) {
  target.host.listeners = "LISTEN 0 511 " + address + " 0.0.0.0:* " + process + "\n";
}

void close_listeners(const QuirkTarget& target) {
  target.host.listeners.clear();
}

void install_debian_docker(const QuirkTarget& target) {
  target.host.system().packages.install("docker.io");
}

void stop_engine(const QuirkTarget& target) {
  target.host.release_docker();
  auto& units = target.host.system().units;
  for (const char* unit : {"docker.socket", "docker.service"}) {
    if (units.contains(unit)) units[unit] = {"loaded", "inactive", false};
  }
}

void mount_old_data(const QuirkTarget& target) {
  auto& files = target.host.system().files;
  files.mount({.target = "/opt/mysql",
               .root = "/",
               .type = "ext4",
               .source = "/dev/vda2",
               .uuid = "01d-da7a"});
  files.put("/opt/mysql/dump.sql", "CREATE TABLE");
}

void unmount_old_data(const QuirkTarget& target) {
  target.host.system().files.unmount("/opt/mysql");
}

const std::array kHostQuirks{
    // Ports.
    Quirk{.name = "a web server on Consul's port",
          .apply =
              [](const QuirkTarget& target) {
                listen(target, "0.0.0.0:8300", "users:((\"nginx\",pid=812,fd=6))");
              },
          .reasons = {Reason::PortInUse},
          .fix = close_listeners},
    Quirk{.name = "a disk smaller than the data",
          .apply = [](const QuirkTarget& target) { target.host.data_volume_size = mib(200); },
          .reasons = {Reason::DiskTooSmall},
          .fix = [](const QuirkTarget& target) { target.host.data_volume_size = gib(4); }},
    Quirk{.name = "a name server on the loopback",
          .apply =
              [](const QuirkTarget& target) {
                listen(target, "127.0.0.1:53", "users:((\"dnsmasq\",pid=411,fd=5))");
              },
          .reasons = {Reason::PortInUse},
          .fix = close_listeners},
    Quirk{.name = "an existing database server",
          .apply = [](const QuirkTarget& target) { listen(target, "*:3306", ""); },
          .reasons = {Reason::PortInUse},
          .fix = close_listeners},

    // Systems and packages.
    Quirk{.name = "Rocky Linux",
          .apply =
              [](const QuirkTarget& target) {
                target.host.install_el("rocky", "9.4");
                target.host.system().files.put("/etc/dnf/dnf.conf", "[main]\ngpgcheck=1\n");
              }},
    Quirk{.name = "AlmaLinux with the Docker repository",
          .apply =
              [](const QuirkTarget& target) {
                target.host.install_el("almalinux", "10.0");
                target.host.system().packages.docker_available = true;
              }},
    Quirk{.name = "CentOS with kernel updates excluded",
          .apply =
              [](const QuirkTarget& target) {
                target.host.install_el("centos", "7.9");
                target.host.system().files.put("/etc/yum.conf", "[main]\nexclude=kernel*\n");
              }},
    Quirk{
        .name = "CentOS with a corrupt RPM database",
        .apply =
            [](const QuirkTarget& target) {
              target.host.install_el("centos", "7.9");
              target.host.system().packages.unreadable = true;
            },
        .reasons = {Reason::RpmDatabaseCorrupt},
        .fix = [](const QuirkTarget& target) { target.host.system().packages.unreadable = false; }},
    Quirk{.name = "an interrupted package installation",
          .apply =
              [](const QuirkTarget& target) {
                target.host.system().packages.states["lvm2"] = "iU ";
                target.host.system().files.put(kDpkgJournal, "Package: lvm2");
              }},
    Quirk{
        .name = "a package with missing dependencies",
        .apply =
            [](const QuirkTarget& target) { target.host.system().packages.states["mc"] = "iU "; }},

    // Firewalls.
    Quirk{.name = "Rocky Linux with firewalld",
          .apply =
              [](const QuirkTarget& target) {
                target.host.install_el("rocky", "9.4");
                auto& system = target.host.system();
                system.units["firewalld.service"] = {"loaded", "active", true};
                system.firewall.firewalld = {.running = true, .zone = "public"};
              }},
    Quirk{.name = "ufw",
          .apply =
              [](const QuirkTarget& target) {
                auto& files = target.host.system().files;
                files.put("/usr/sbin/ufw", "ELF");
                files.put("/etc/ufw/ufw.conf", "ENABLED=yes\n");
                files.put("/etc/ufw/user.rules",
                          "### tuple ### allow tcp 22 0.0.0.0/0 any 0.0.0.0/0 in\n");
              }},

    // Existing Docker installations.
    Quirk{.name = "Docker from another vendor",
          .apply =
              [](const QuirkTarget& target) {
                for (const char* name : {"containerd.io", "docker-ce-cli", "docker-ce"}) {
                  target.host.system().packages.install(name);
                }
              },
          .reasons = {Reason::ForeignDockerInstalled},
          .fix =
              [](const QuirkTarget& target) {
                auto& system = target.host.system();
                target.host.release_docker();
                for (const char* name : {"docker-ce", "docker-ce-cli", "containerd.io"}) {
                  (void)system.execute(RunTool{.argv = {"dpkg", "--remove", name}});
                }
                system.files.remove_tree("/var/lib/docker", /*interrupted=*/false);
              }},
    Quirk{.name = "Docker with existing images",
          .apply = install_debian_docker,
          .reasons = {Reason::MountPointNotEmpty},
          .fix =
              [](const QuirkTarget& target) {
                stop_engine(target);
                target.host.system().files.rename("/var/lib/docker", "/srv/docker");
              }},
    Quirk{.name = "Docker with a custom data root",
          .apply =
              [](const QuirkTarget& target) {
                install_debian_docker(target);
                auto& files = target.host.system().files;
                files.rename("/var/lib/docker", "/srv/docker");
                files.put("/etc/docker/daemon.json", "{\"data-root\": \"/srv/docker\"}\n");
              },
          .reasons = {Reason::ForeignDockerRunning},
          .fix = stop_engine},

    // Mount points.
    Quirk{.name = "a dump in the database directory",
          .apply =
              [](const QuirkTarget& target) {
                target.host.system().files.put("/opt/mysql/dump.sql", "CREATE TABLE");
              },
          .reasons = {Reason::MountPointNotEmpty},
          .fix =
              [](const QuirkTarget& target) {
                target.host.system().files.rename("/opt/mysql", "/srv/mysql");
              }},
    Quirk{.name = "another disk in fstab",
          .apply =
              [](const QuirkTarget& target) {
                target.host.system().files.put(kFstab, kFstabLine);
                mount_old_data(target);
              },
          .reasons = {Reason::FstabConflict},
          .fix =
              [](const QuirkTarget& target) {
                target.host.system().files.put(kFstab, "# bare\n");
                unmount_old_data(target);
              }},
    Quirk{.name = "another disk, mounted by hand",
          .apply = mount_old_data,
          .reasons = {Reason::MountPointInUse},
          .fix = unmount_old_data},

    // Name resolution.
    Quirk{.name = "old entries in /etc/hosts",
          .apply =
              [](const QuirkTarget& target) {
                target.host.system().files.put("/etc/hosts",
                                               "127.0.0.1 localhost\n127.0.1.1 sw1\n"
                                               "192.0.2.7 sw2 backup  # until May\n");
              }},
    Quirk{.name = "NetworkManager",
          .apply =
              [](const QuirkTarget& target) {
                target.host.system().units["NetworkManager.service"] = {"loaded", "active", true};
              }},
    Quirk{.name = "dhclient",
          .apply =
              [](const QuirkTarget& target) {
                target.host.system().files.make_directory("/etc/dhcp/dhclient-enter-hooks.d");
              }},
    Quirk{.name = "systemd-resolved",
          .apply =
              [](const QuirkTarget& target) {
                auto& system = target.host.system();
                system.units["systemd-resolved.service"] = {"loaded", "active", true};
                system.files.put("/run/systemd/resolve/resolv.conf", "nameserver 192.0.2.53\n");
                system.files.put("/run/systemd/resolve/stub-resolv.conf",
                                 "nameserver 127.0.0.53\n");
                system.files.remove(kResolvConf);
                system.files.link(kResolvConf, "/run/systemd/resolve/stub-resolv.conf");
              }},
    Quirk{.name = "a resolv.conf from another node's image",
          .apply =
              [](const QuirkTarget& target) {
                const std::string servers = "nameserver 10.77.0.99\nnameserver 192.0.2.53\n";
                const std::string mark(agent::resolv::kHeaderLine);
                target.host.system().files.put(kResolvConf, mark + "\n" + servers);
                target.host.allow_baseline(kResolvConf, servers);
              }},

    // Clocks.
    Quirk{.name = "no time service",
          .apply =
              [](const QuirkTarget& target) { target.host.system().units.erase("chrony.service"); },
          .reasons = {Reason::NoTimeService},
          .fix =
              [](const QuirkTarget& target) {
                target.host.system().units["chrony.service"] = {"loaded", "active", true};
              }},
    Quirk{.name = "a time service that is stopped",
          .apply =
              [](const QuirkTarget& target) {
                target.host.system().units["chrony.service"] = {"loaded", "inactive", false};
              }},
    Quirk{.name = "a time server behind a firewall",
          .apply =
              [](const QuirkTarget& target) { target.host.system().tracking = kNotSynchronized; },
          .reasons = {Reason::NoTimeSource},
          .fix =
              [](const QuirkTarget& target) {
                // Do not undo a clock jump that was injected in the meantime.
                if (target.host.system().tracking == kNotSynchronized)
                  target.host.set_clock_offset(Duration(0));
              }},
};

}  // namespace

std::span<const Quirk> host_quirks() {
  return kHostQuirks;
}

}  // namespace skep::sim
