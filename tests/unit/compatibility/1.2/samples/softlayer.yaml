cluster: vega
provider: softlayer
nodes: [sw1, sw2, {name: sw3, datacenter: mon01, cores: 8}]
softlayer:
  credentials: {environment: true}
  domain: example.com
  datacenter: tor01
  os: ROCKYLINUX_9_64
  memory: 4GiB
  disks: [100GB]
  billing: hourly
  placement_group: "off"
  route_check: 10.0.80.12:53
  extra: {dedicatedAccountHostOnlyFlag: true}
swarm: classic
classic: {manager_image: "swarm:1.2.9"}
databases: [app]
backup: false
auto_replace: {after: 30m, max_price: 0.25/hour}
