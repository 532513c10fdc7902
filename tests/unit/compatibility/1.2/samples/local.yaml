cluster: vega
nodes: [sw1, sw2, sw3]
single_writer: true
replica_of: {pairing_file: vega.pairing, delay: 1h}
