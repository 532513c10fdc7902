// The commented starter that `skep init` writes. Prose starts with "##" and optional settings with
// "# ", so that a test can uncomment and parse all of them.

#include <array>

#include "coordinator/config/config.h"

namespace skep::coordinator {
namespace {

constexpr const char* kHeader =
    R"(## This file describes one MariaDB Galera cluster. After editing it:
##
##   skep plan        shows what would change
##   skep up          creates or updates the cluster
##   man skep.yaml    explains every setting
##
## Lines that start with a single # are optional settings. They show the default unless they are
## marked as an example. To use one, uncomment it together with its section heading.

)";

constexpr const char* kLocal = R"(
## Create the machines on this computer. For existing machines, see `skep init --provider hosts`.
provider: local

## The nodes' host names. Use an odd number: the cluster serves only while a majority is up.
nodes: [sw1, sw2, sw3]

# local:
#   machines: automatic            # vm or container; automatic uses VMs if KVM works
#   memory: 1536MiB                # for each VM
#   cores: 2                       # for each VM
#   disk: 8GiB                     # size of each machine's data disk
#   subnet: 10.77.0.0/24           # example; by default Skep picks a free subnet

# network:
#   subnet: 10.78.0.0/24           # Docker overlay network for replication traffic
)";

constexpr const char* kHosts = R"(
## Use existing machines. Each needs SSH access and an empty disk, which Skep will format.
provider: hosts

## Replace these with your machines. Use an odd number: the cluster serves only while a majority
## is up. Every node accepts the optional keys shown for sw1.
nodes:
  - name: sw1
    address: 10.0.8.11             # IP address or DNS name for SSH
#     private_address: 10.0.8.11   # needed if `address` is not in network.private
#     user: root                   # any other user needs sudo without a password
#     port: 22
#     key: ~/.ssh/id_ed25519       # example; by default ssh tries its usual keys
#     disk: /dev/vdb               # example; by default the only empty disk
  - name: sw2
    address: 10.0.8.12
  - name: sw3
    address: 10.0.8.13

network:
  private: 10.0.8.0/24             # the subnet in which the nodes reach each other
#   subnet: 10.78.0.0/24           # Docker overlay network for replication traffic
#   public_subnet: false           # true allows public address ranges

## The nodes need a registry to pull Skep's images from. Run `packaging/images/serve ADDRESS:PORT`
## on a machine that they can reach, and add the settings that it prints to this file.
)";

constexpr const char* kSoftLayer = R"(
## Order virtual servers ("guests") from SoftLayer (IBM Cloud classic). This costs money.
## `skep up` shows the price and asks before it orders; `skep cancel` stops the billing.
provider: softlayer

## The nodes' host names. Use an odd number: the cluster serves only while a majority is up.
## A node can override the guest settings below, as in {name: sw3, datacenter: mon01, cores: 8}.
nodes: [sw1, sw2, sw3]

softlayer:
  ## A file with the lines "username = ..." and "api_key = ...", as slcli writes it.
  ## Alternatives: {environment: true} or {command: [pass, show, softlayer]}.
  credentials: {file: ~/.softlayer}
  domain: example.com
  datacenter: tor01
#   os: CENTOS_LATEST              # or set `image` to a template's global identifier
#   cores: 1                       # or replace cores and memory with `flavor: B1_1X2X25`
#   memory: 1GiB
#   boot_disk: 25GB
#   disks: [25GB]                  # additional disks; Skep formats one of them
#   storage: san                   # or local
#   nic_mbps: 100
#   billing: hourly                # or monthly
#   private_only: false            # true orders guests without a public address
#   tags: []
#   ssh_over: private              # or public, which needs `trust_first_use: true`
#   endpoint: public               # the API endpoint: public, private or a URL
  ## Examples of settings that have no default:
#   private_vlan: 7654321          # the VLAN's ID, not its number
#   public_vlan: 1234567           # needs private_vlan
#   ssh_key: ~/.ssh/id_ed25519.pub # without this, Skep generates a key pair
#   user_data: cloud.yaml          # a cloud-init file
#   post_install: https://example.com/script
#   proxy: http://proxy.example.com:3128
#   ca: /etc/ssl/company-ca.pem
#   extra: {dedicatedAccountHostOnlyFlag: true}

# network:
#   subnet: 172.30.0.0/24          # Docker overlay network for replication traffic

## The nodes need a registry to pull Skep's images from. Run `packaging/images/serve ADDRESS:PORT`
## on a machine that they can reach, and add the settings that it prints to this file.
)";

constexpr const char* kGaleraAndDisks = R"(
## MariaDB and Galera.
# galera:
#   image: skep/mariadb:10.11
#   client: {port: 3306}           # applications connect here, on each node's private address
#   buffer_pool: 512MiB            # example; by default sized from the node's memory
#   gcache: 128MiB                 # example; by default sized from the node's disk
#   cluster_name: shop             # example; by default the value of `cluster`
#   sentinel: true                 # check replication by writing a test row every 10 s
#   settings:                      # additional MariaDB options
#     max_connections: 500         # example

## How each node's data disk is divided. Choose this before the first `skep up`.
# disks:
#   layout: automatic              # lvm or plain; automatic uses LVM if the kernel supports it
#   docker: 60%                    # space for Docker: a percentage, or a size such as 40GiB
#   mysql: 20GiB                   # example; by default MariaDB gets the rest of the disk
#   data_path: /opt/mysql
)";

constexpr const char* kBtrfs =
    "#   file_system: btrfs             # use xfs on Rocky, CentOS and other Enterprise Linux\n";

constexpr const char* kXfs =
    "#   file_system: xfs               # the default is btrfs unless `os` is Enterprise Linux\n";

constexpr const char* kCommon = R"(
## After an outage of all nodes, `auto` restarts the cluster from the node with the newest data
## once every node is back. `ask` waits for you to run `skep recover`.
# recover: auto

## When a node is changed by hand, `repair` reverts the change. `report` only reports it.
# drift: repair

## Alerts and metrics, while `skep serve` is running.
# watch:
#   webhook: https://alerts.example.com/skep   # example; receives each alert as a JSON POST
#   command: [/usr/local/bin/page, dba]        # example; receives each alert as JSON on stdin
#   metrics: 127.0.0.1:9641                    # where Prometheus can scrape, or off

## The Docker daemon.
# engine:
#   log_max_size: 10m              # size of each container log file
#   log_max_file: 10               # number of log files for each container
#   labels: []                     # such as [dc=tor01]
#   insecure_registries: []        # registries without TLS, as host:port

## Consul, which provides service discovery and DNS.
# consul:
#   image: skep/consul:1.8.7
#   datacenter: dc1
#   recursors: []                  # DNS servers to which Consul forwards other queries

## The nodes' DNS resolver.
# resolv:
#   search: []                     # search domains
#   upstream: []                   # servers to use after Consul; by default the host's own
)";

}  // namespace

std::string starter_config(ProviderKind provider, const std::string& cluster) {
  constexpr std::array kProviderSections{kLocal, kHosts, kSoftLayer};
  return kHeader + ("cluster: " + cluster + "\n") +
         kProviderSections[static_cast<std::size_t>(provider)] + kGaleraAndDisks +
         (provider == ProviderKind::SoftLayer ? kXfs : kBtrfs) + kCommon;
}

}  // namespace skep::coordinator
