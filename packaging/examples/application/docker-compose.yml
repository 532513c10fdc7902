# A web application that counts its visits in the database. See docs/containers.md.
version: "3.7"

services:
  visits:
    # Every node has MariaDB's image, which includes bash, socat and the client.
    image: ${MARIADB_IMAGE:-skep/mariadb:11.8}
    entrypoint: [socat, "tcp-listen:8080,fork,reuseaddr", "exec:bash /visit.sh"]
    volumes: ["./visit.sh:/visit.sh:ro"]
    user: "65534:65534"
    cap_drop: [ALL]
    restart: always
    networks: [mariadb]
    secrets: [password, ca.pem]
    # This port is open on all addresses of the node, including a public one.
    ports: ["8080:8080"]
    # With consul.register_containers, the name visits.service.consul leads to this node.
    labels: {SERVICE_NAME: visits, SERVICE_TAGS: http}

networks:
  mariadb: {external: true}  # Skep's overlay network.

secrets:
  password: {file: ./password}  # From `skep credentials app --password-only`.
  ca.pem: {file: ./ca.pem}      # A copy of .skep/client-ca.pem.
