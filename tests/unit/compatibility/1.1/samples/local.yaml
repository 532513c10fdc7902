cluster: vega
nodes: [sw1, sw2, sw3]
