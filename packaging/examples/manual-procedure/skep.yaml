# The cluster of the manual procedure from 2016. The guide manual-procedure.md explains each key.
# Set your own domain and VLANs first. `skep up` orders three servers, which cost money.

cluster: swarm
provider: softlayer
nodes: [sw1, sw2, sw3]
swarm: classic                  # Out of support. Delete this line for swarm mode.

softlayer:
  credentials: {file: ~/.softlayer}
  domain: example.com
  datacenter: tor01
  os: UBUNTU_22_64              # It has both btrfs and Docker 20.10.
  cores: 1
  memory: 1GiB
  boot_disk: 25GB
  disks: [25GB]
  storage: local
  nic_mbps: 100
  billing: hourly
  public_vlan: 1111111
  private_vlan: 2222222
  tags: [dockerhost]
  ssh_key_label: swarm
  ssh_over: private

motd: |
  This Docker host is managed by Skep.

packages:
  update: true
  extra: [git, net-tools]

disks:
  layout: lvm
  file_system: btrfs
  autodefrag: true
  data_path: /opt/mysql

resolv:
  search: [example.com]
  upstream: [10.0.80.11, 10.0.80.12]

engine:
  repository: https://download.docker.com   # Ubuntu's own Docker is too new.
  storage_driver: btrfs
  log_max_size: 10m
  log_max_file: 10
  labels: [dc=tor01, instance_type=public_cloud]
  settings:
    dns-search: [example.com]

consul:
  datacenter: tor01
  servers: 3
  recursors: [10.0.80.11, 10.0.80.12]
  register_containers: true

network:
  subnet: 172.30.0.0/24

client:
  docker_bridge: true

galera:
  cluster_name: galera
  buffer_pool: 256MiB           # The default of half the memory leaves little of 1 GiB.
  init_scripts: [01-schema.sql]

databases: [app]

users:
  admin:                        # Instead of a root password. See `skep credentials admin`.
    grants: ["ALL ON *.* WITH GRANT OPTION"]
