# Three nodes in containers on one machine (docs/operate/containers.md). Their HTTPS ports are published as 8441, 8442 and 8443.
x-node: &node
  image: woad
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  restart: unless-stopped
  stop_grace_period: 10s

x-environment: &environment
  WOAD_HTTPS_LISTEN: 0.0.0.0:8443
  WOAD_HTTPS_CERTIFICATE: /etc/woad/tls/server.pem
  WOAD_HTTPS_KEY: /etc/woad/tls/server.key
  WOAD_PEER_LISTEN: 0.0.0.0:7443

services:
  iam1:
    <<: *node
    environment: {<<: *environment, WOAD_PEER_ADVERTISE: "iam1:7443"}
    ports: ["8441:8443"]
    volumes: ["iam1:/var/lib/woad", "./tls:/etc/woad/tls:ro"]
  iam2:
    <<: *node
    environment: {<<: *environment, WOAD_PEER_ADVERTISE: "iam2:7443"}
    ports: ["8442:8443"]
    volumes: ["iam2:/var/lib/woad", "./tls:/etc/woad/tls:ro"]
  iam3:
    <<: *node
    environment: {<<: *environment, WOAD_PEER_ADVERTISE: "iam3:7443"}
    ports: ["8443:8443"]
    volumes: ["iam3:/var/lib/woad", "./tls:/etc/woad/tls:ro"]

volumes:
  iam1:
  iam2:
  iam3:
