// What a host's own system and programs bring along.

#include <array>
#include <string>

#include "agent/reconcilers/host/resolv/facts.h"
#include "tests/sim/quirk.h"

namespace skep::sim {
namespace {

using agent::RunTool;

constexpr const char* kInterrupted = "/var/lib/dpkg/updates/0001";
constexpr const char* kResolvConf = "/etc/resolv.conf";
constexpr const char* kFstab = "/etc/fstab";
constexpr const char* kFstabLine = "/dev/vda2 /opt/mysql ext4 defaults 0 2\n";

void listen(const Estate& estate, const std::string& address, const std::string& who) {
  estate.host.listeners = "LISTEN 0 511 " + address + " 0.0.0.0:* " + who + "\n";
}

void close(const Estate& estate) {
  estate.host.listeners.clear();
}

void install_debians_engine(const Estate& estate) {
  estate.host.system().packages.install("docker.io");
}

void stop_engine(const Estate& estate) {
  estate.host.give_engine();
  auto& units = estate.host.system().units;
  for (const char* unit : {"docker.socket", "docker.service"}) {
    if (units.contains(unit)) units[unit] = {"loaded", "inactive", false};
  }
}

void mount_old_data(const Estate& estate) {
  auto& files = estate.host.system().files;
  files.mount({.target = "/opt/mysql",
               .root = "/",
               .type = "ext4",
               .source = "/dev/vda2",
               .uuid = "01d-da7a"});
  files.put("/opt/mysql/dump.sql", "CREATE TABLE");
}

void unmount_old_data(const Estate& estate) {
  estate.host.system().files.unmount("/opt/mysql");
}

const std::array kOfHosts{
    // Ports.
    Legacy{.name = "a web server on Consul's port",
           .lay =
               [](const Estate& estate) {
                 listen(estate, "0.0.0.0:8500", "users:((\"nginx\",pid=812,fd=6))");
               },
           .reasons = {Reason::PortInUse},
           .clear = close},
    Legacy{.name = "a disk smaller than the data",
           .lay = [](const Estate& estate) { estate.host.data_volume = mib(200); },
           .reasons = {Reason::DiskTooSmall},
           .clear = [](const Estate& estate) { estate.host.data_volume = gib(4); }},
    Legacy{.name = "a name server on the loopback",
           .lay =
               [](const Estate& estate) {
                 listen(estate, "127.0.0.1:53", "users:((\"dnsmasq\",pid=411,fd=5))");
               },
           .reasons = {Reason::PortInUse},
           .clear = close},
    Legacy{.name = "a database of its own",
           .lay = [](const Estate& estate) { listen(estate, "*:3306", ""); },
           .reasons = {Reason::PortInUse},
           .clear = close},

    // Systems and packages.
    Legacy{.name = "a Rocky Linux",
           .lay =
               [](const Estate& estate) {
                 estate.host.install_el("rocky", "9.4");
                 estate.host.system().files.put("/etc/dnf/dnf.conf", "[main]\ngpgcheck=1\n");
               }},
    Legacy{.name = "an AlmaLinux that has the engine's source",
           .lay =
               [](const Estate& estate) {
                 estate.host.install_el("almalinux", "10.0");
                 estate.host.system().packages.engine_offered = true;
               }},
    Legacy{.name = "a CentOS that upgrades no kernel",
           .lay =
               [](const Estate& estate) {
                 estate.host.install_el("centos", "7.9");
                 estate.host.system().files.put("/etc/yum.conf", "[main]\nexclude=kernel*\n");
               }},
    Legacy{.name = "a CentOS whose yum was killed",
           .lay =
               [](const Estate& estate) {
                 estate.host.install_el("centos", "7.9");
                 estate.host.system().packages.unreadable = true;
               },
           .reasons = {Reason::RpmDatabaseCorrupt},
           .clear = [](const Estate& estate) { estate.host.system().packages.unreadable = false; }},
    Legacy{.name = "an installation that was cut",
           .lay =
               [](const Estate& estate) {
                 estate.host.system().packages.states["lvm2"] = "iU ";
                 estate.host.system().files.put(kInterrupted, "Package: lvm2");
               }},
    Legacy{.name = "a package without what it needs",
           .lay = [](const Estate& estate) { estate.host.system().packages.states["mc"] = "iU "; }},

    // Engines.
    Legacy{.name = "another maker's engine",
           .lay =
               [](const Estate& estate) {
                 for (const char* name : {"containerd.io", "docker-ce-cli", "docker-ce"}) {
                   estate.host.system().packages.install(name);
                 }
               },
           .reasons = {Reason::ForeignDockerInstalled},
           .clear =
               [](const Estate& estate) {
                 auto& system = estate.host.system();
                 estate.host.give_engine();
                 for (const char* name : {"docker-ce", "docker-ce-cli", "containerd.io"}) {
                   (void)system.carry_out(RunTool{.argv = {"dpkg", "--remove", name}});
                 }
                 system.files.remove_tree("/var/lib/docker", /*half=*/false);
               }},
    Legacy{.name = "an engine with images",
           .lay = install_debians_engine,
           .reasons = {Reason::MountPointNotEmpty},
           .clear =
               [](const Estate& estate) {
                 stop_engine(estate);
                 estate.host.system().files.rename("/var/lib/docker", "/srv/docker");
               }},
    Legacy{.name = "an engine that keeps its data elsewhere",
           .lay =
               [](const Estate& estate) {
                 install_debians_engine(estate);
                 auto& files = estate.host.system().files;
                 files.rename("/var/lib/docker", "/srv/docker");
                 files.put("/etc/docker/daemon.json", "{\"data-root\": \"/srv/docker\"}\n");
               },
           .reasons = {Reason::ForeignDockerRunning},
           .clear = stop_engine},

    // Where the volumes are to stand.
    Legacy{.name = "a dump in the database's folder",
           .lay =
               [](const Estate& estate) {
                 estate.host.system().files.put("/opt/mysql/dump.sql", "CREATE TABLE");
               },
           .reasons = {Reason::MountPointNotEmpty},
           .clear =
               [](const Estate& estate) {
                 estate.host.system().files.rename("/opt/mysql", "/srv/mysql");
               }},
    Legacy{.name = "another disk in fstab",
           .lay =
               [](const Estate& estate) {
                 estate.host.system().files.put(kFstab, kFstabLine);
                 mount_old_data(estate);
               },
           .reasons = {Reason::FstabConflict},
           .clear =
               [](const Estate& estate) {
                 estate.host.system().files.put(kFstab, "# bare\n");
                 unmount_old_data(estate);
               }},
    Legacy{.name = "another disk, mounted by hand",
           .lay = mount_old_data,
           .reasons = {Reason::MountPointInUse},
           .clear = unmount_old_data},

    // Names.
    Legacy{.name = "old entries in hosts",
           .lay =
               [](const Estate& estate) {
                 estate.host.system().files.put("/etc/hosts",
                                                "127.0.0.1 localhost\n127.0.1.1 sw1\n"
                                                "192.0.2.7 sw2 backup  # until May\n");
               }},
    Legacy{.name = "NetworkManager",
           .lay =
               [](const Estate& estate) {
                 estate.host.system().units["NetworkManager.service"] = {"loaded", "active", true};
               }},
    Legacy{.name = "dhclient",
           .lay =
               [](const Estate& estate) {
                 estate.host.system().files.make_folder("/etc/dhcp/dhclient-enter-hooks.d");
               }},
    Legacy{.name = "systemd-resolved",
           .lay =
               [](const Estate& estate) {
                 auto& system = estate.host.system();
                 system.units["systemd-resolved.service"] = {"loaded", "active", true};
                 system.files.put("/run/systemd/resolve/resolv.conf", "nameserver 192.0.2.53\n");
                 system.files.put("/run/systemd/resolve/stub-resolv.conf",
                                  "nameserver 127.0.0.53\n");
                 system.files.remove(kResolvConf);
                 system.files.link(kResolvConf, "/run/systemd/resolve/stub-resolv.conf");
               }},
    Legacy{.name = "a resolv.conf from another node's image",
           .lay =
               [](const Estate& estate) {
                 const std::string servers = "nameserver 10.77.0.99\nnameserver 192.0.2.53\n";
                 const std::string mark(agent::resolv::kMark);
                 estate.host.system().files.put(kResolvConf, mark + "\n" + servers);
                 estate.host.expect(kResolvConf, servers);
               }},

    // Clocks.
    Legacy{.name = "a clock that nobody keeps",
           .lay =
               [](const Estate& estate) {
                 estate.host.system().units.erase("systemd-timesyncd.service");
               },
           .reasons = {Reason::NoTimeService},
           .clear =
               [](const Estate& estate) {
                 estate.host.system().units["chrony.service"] = {"loaded", "active", true};
               }},
    Legacy{.name = "a time service that is stopped",
           .lay =
               [](const Estate& estate) {
                 estate.host.system().units["systemd-timesyncd.service"] = {"loaded", "inactive",
                                                                            false};
               }},
    Legacy{.name = "a time server behind a firewall",
           .lay = [](const Estate& estate) { estate.host.system().timesync.clear(); },
           .reasons = {Reason::NoTimeSource},
           .clear =
               [](const Estate& estate) {
                 // Unless somebody has set the clock since.
                 if (estate.host.system().timesync.empty()) estate.host.clock_is_off(Duration(0));
               }},
};

}  // namespace

std::span<const Legacy> legacies_of_hosts() {
  return kOfHosts;
}

}  // namespace skep::sim
