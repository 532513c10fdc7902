// The commented starter that `skep init` writes. Prose starts with "##" and optional settings with
// "# ", so that a test can uncomment and parse all of them.

#include "coordinator/config/provider_schema.h"

namespace skep::coordinator::config {
namespace {

constexpr const char* kHeader =
    R"(## This file describes one MariaDB Galera cluster. After editing it:
##
##   skep plan        shows what would change
##   skep up          creates or updates the cluster
##   man skep.yaml    explains every setting
##
## Below, lines that start with a single # are optional settings. They show the default unless they
## are marked as an example. To use one, uncomment it together with its section heading.

)";

constexpr const char* kStarterJumpHost = R"(
## A host through which Skep makes all SSH connections, if it cannot reach the nodes directly.
# ssh:
#   jump_host:
#     address: bastion.example.com # example
#     user: root
#     port: 22
#     key: ~/.ssh/id_ed25519       # example; by default ssh-agent and ssh's usual keys
)";

constexpr const char* kStarterAccounts = R"(
## Databases and users for your applications. `skep credentials app` shows how to connect.
## Deleting an entry never drops data.
databases: [app]
users:
  app:
    grants: ["ALL ON app.*"]
#     hosts: ["%"]                 # client addresses, or subnets such as 10.0.8.0/24
#     max_connections: 100         # example
#     password: {file: app.secret} # example; or {command: [...]}; by default Skep generates one
)";

constexpr const char* kPlaygroundBackups = R"(
## Backups. Without `repository`, they go to the directory backups/ beside this file.)";
constexpr const char* kNoBackups = R"(
## Backups. THERE ARE NONE until you name a repository (S3, SFTP, REST or a mounted share).)";

constexpr const char* kStarterBackups = R"(
## `backup: false` turns them off.
# backup:
#   repository: s3:https://s3.example.com/bucket/vega   # example
#   environment_file: backup.env   # example; sets AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY
#   password_file: my.password     # example; by default Skep generates backup.password
#   prune: {environment_file: prune.env}   # example; only this computer may delete backups
#   schedule: daily 02:00          # in UTC; or sunday 02:00, every 6h, off
#   verify: weekly                 # how often a backup is restored as a test
#   replay: true                   # roll every backup forward through its binlogs, as a test
#   keep: {last: 3, daily: 7, weekly: 4, monthly: 6}
#   binlog: {keep: 7d}             # how far back every point in time can be restored
)";

constexpr const char* kStarterGalera = R"(
## MariaDB and Galera.
# galera:
#   version: "11.8"
#   client: {port: 3306}           # applications connect here, on each node's private address
#   buffer_pool: 512MiB            # example; by default sized from the node's memory
#   gcache: 128MiB                 # example; by default sized from the node's disk
#   cluster_name: shop             # example; by default the value of `cluster`
#   init_scripts: []               # SQL files to run once, such as [schema.sql]
#   sentinel: true                 # check replication by writing a test row every 10 s
#   fast_failover: true            # drop a crashed member sooner (needs `skep serve`)
#   timers: default                # lan drops a lost machine sooner; for reliable networks
#   unreplicated_writes: reject    # convert makes new MyISAM tables InnoDB; allow permits them
#   config_file: my.cnf            # example; MariaDB options from an existing file
#   settings:                      # additional MariaDB options
#     max_connections: 500         # example
)";

constexpr const char* kDisksHeading = R"(
## How each node's data disk is divided. Choose this before the first `skep up`.
)";
constexpr const char* kFixedDockerSize = R"(disks:
  docker: 10GiB                    # space for Docker: a size, or a percentage (by default 60%)
)";
/// The playground's disks are smaller than that.
constexpr const char* kDefaultDockerSize = R"(# disks:
#   docker: 60%                    # space for Docker: a percentage, or a size such as 10GiB
)";
constexpr const char* kDiskKeys =
    R"(#   layout: automatic              # lvm or plain; automatic uses LVM if the kernel supports it
#   file_system: automatic         # btrfs on Debian and Ubuntu, xfs on Enterprise Linux
#   mysql: 20GiB                   # example; by default MariaDB gets the rest of the disk
#   data_path: /opt/mysql
#   erase_random: false            # true also takes a disk of random bytes for an empty one
)";

constexpr const char* kCommon = R"(
## After an outage of all nodes, `auto` restarts the cluster from the node with the newest data
## once every node is back. `ask` waits for you to run `skep recover`.
# recover: auto

## `eject` stops a member for a while if it holds back the others, and `report` only reports it.
## `auto` ejects it if at least three nodes remain.
# slow_member: auto

## The service can replace a machine that stays lost. By default, it only alerts.
# auto_replace:
#   after: off                     # or a time such as 30m; see skep.yaml(5) for what that needs

## Who may connect to the database. Skep sets up the nodes' firewalls accordingly.
# client:
#   allow: [10.0.9.0/24]           # example; by default the nodes' private network
#   publish: true                  # false keeps the database on the overlay network only

## When a node is changed by hand, `repair` reverts the change. `report` only reports it.
# drift: repair

## `native` is Docker's swarm mode. `classic` is the older swarm on Consul. It needs Docker 20.10,
## and is out of support. A later change needs `skep rebuild`.
# swarm: native
# classic:
#   manager_image: swarm:1.2.9     # example; or the path of an archive, or none

## Alerts and metrics, while `skep serve` is running.
# watch:
#   slack: https://hooks.slack.com/services/T0/B0/KEY   # example; try it with `skep alerts test`
#   alertmanager: http://10.0.8.5:9093         # example; Prometheus Alertmanager
#   heartbeat: https://hc-ping.com/KEY         # example; requested every 30 s while Skep works
#   webhook: https://alerts.example.com/skep   # example; receives each alert as a JSON POST
#   command: [/usr/local/bin/page, dba]        # example; receives each alert as JSON on stdin
#   metrics: 127.0.0.1:9641                    # where Prometheus can scrape, or off
#   verify_data: every 7d                      # or off: slowly compares the members' rows

## The nodes' operating system packages.
# packages:
#   update: false                  # update a new host before installing anything
#   extra: []                      # more packages to install, such as [htop]

## A proxy for the package manager and Docker.
# http_proxy:
#   url: http://proxy.example.com:3128   # example
#   no_proxy: []                   # hosts and domains to reach directly

## The Docker daemon.
# engine:
#   version: 27.5.1                # example; by default later nodes get what the first ones got
#   repository: https://mirror.example.com/docker   # example; a mirror of download.docker.com
#   storage_driver: automatic      # btrfs, overlay2 or devicemapper
#   log_max_size: 10m              # size of each container log file
#   log_max_file: 10               # number of log files for each container
#   labels: []                     # such as [dc=tor01]
#   insecure_registries: []        # registries without TLS, as host:port
#   settings:                      # further keys of daemon.json
#     max-concurrent-downloads: 3

## Consul, which provides service discovery and DNS.
# consul:
#   image: skep/consul:1.8.7       # bundled, but out of support; or hashicorp/consul:VERSION
#   datacenter: dc1
#   servers: 5                     # or 3; any further nodes are Consul clients
#   register_containers: false     # true registers other containers' published ports
#   recursors: []                  # DNS servers for other names; by default the host's own

## The nodes' DNS resolver.
# resolv:
#   search: []                     # search domains
#   upstream: []                   # servers to use after Consul; by default the host's own
)";

}  // namespace

std::string starter_config(const ProviderSchema& provider, const std::string& cluster) {
  const Starter starter = provider.starter();
  const bool local = provider.capabilities().on_this_computer;
  const char* backups = local ? kPlaygroundBackups : kNoBackups;
  return kHeader + ("cluster: " + cluster + "\n") + starter.text + (local ? "" : kStarterJumpHost) +
         kStarterAccounts + backups + kStarterBackups + kStarterGalera + kDisksHeading +
         (local ? kDefaultDockerSize : kFixedDockerSize) + kDiskKeys + kCommon;
}

}  // namespace skep::coordinator::config
