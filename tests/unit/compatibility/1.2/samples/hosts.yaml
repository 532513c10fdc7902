cluster: vega
provider: hosts
nodes:
  - {name: sw1, address: db1.example.com, private_address: 10.0.8.11, user: admin, port: 2222,
     zone: rack-1}
  - {name: sw2, address: 10.0.8.12, disk: /dev/disk/by-id/virtio-data, zone: rack-2}
  - {name: sw3, address: 10.0.8.13, role: arbitrator, zone: rack-3}
ssh: {jump_host: {address: bastion.example.com, user: anna, port: 2222}}
network: {private: 10.0.8.0/24, subnet: 10.78.0.0/24, mtu: 1400}
disks: {layout: lvm, file_system: xfs, docker: 40%, mysql: 20GiB, data_path: /opt/mysql,
        erase_random: true, encryption: tang,
        tang: {"http://10.0.8.5": 9GB4K0XsXQ3r7lJm1uYw5ZcTnVd2HaEeRf6iOpL8kMs}}
packages: {update: true, extra: [htop]}
http_proxy: {url: "http://proxy.example.com:3128", no_proxy: [example.com]}
engine: {version: 27.5.1, log_max_size: 20m, settings: {max-concurrent-downloads: 3}}
consul: {servers: 3, register_containers: true}
galera:
  version: "10.11"
  buffer_pool: 512MiB
  gcache: 2GiB
  timers: lan
  unreplicated_writes: convert
  settings: {max_connections: 500, slow_query_log: true, long_query_time: 0.5}
client:
  allow: [10.0.9.0/24]
  drain_timeout: 1m
  transaction_timeout: 30s
  handover: exclusive
  virtual_ip: 10.0.8.100
  tls: {names: [db.example.com]}
databases:
  shop: {character_set: utf8mb4, collation: utf8mb4_bin}
users:
  shop: {grants: ["ALL ON shop.*"], hosts: ["10.0.9.%"], max_connections: 100}
  report: {grants: ["SELECT, SHOW VIEW ON shop.*"], password: {command: [pass, show, report]}}
backup:
  repository: s3:https://s3.example.com/bucket/vega
  environment_file: backup.env
  schedule: sunday 02:00
  verify: every 3d
  replay: false
  append_only: true
  prune: {environment_file: prune.env}
  keep: {last: 3, daily: 7, weekly: 4, monthly: 6}
  binlog: {keep: 14d, max_local_size: 2GiB}
security: {certificate_lifetime: 90d}
recover: ask
drift: report
slow_member: report
corrupt_member: resync
auto_replace: {after: 30m, per_day: 2, spares: [{address: 10.0.8.21, zone: rack-1}]}
watch:
  webhook: https://alerts.example.com/skep
  slack: https://slack.example.com/services/T0
  alertmanager: http://127.0.0.1:9093
  heartbeat: https://heartbeat.example.com/vega
  command: [/usr/local/bin/page, dba]
  metrics: 127.0.0.1:9641
  standby: true
  verify_data: every 3d
console: {listen: "127.0.0.1:9642"}
