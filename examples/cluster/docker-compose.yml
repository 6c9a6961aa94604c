# Three ipam nodes behind nginx. Token authentication is off; see IPAM_AUTH below.
#   cd examples/cluster && docker compose up -d
#   curl http://localhost:8080/api/v1/health          # through nginx; the web UI is at /
#   curl http://localhost:8081/api/v1/cluster/status  # directly to a node: 8081, 8082 or 8083
#   docker compose down                               # add -v to delete the data too
# docs/run/containers.md explains backups and recovery.

x-node: &node
  image: ipam
  restart: unless-stopped
  stop_grace_period: 20s
  # All nodes share the DNS name `nodes`, which nginx uses to find them.
  networks: {default: {aliases: [nodes]}}

x-environment: &environment
  IPAM_CLUSTER_ID: "100"
  IPAM_INITIAL_MEMBERS: "1:node1:5000,2:node2:5000,3:node3:5000"
  # The nodes authenticate each other with this secret, so it must be the same on all of them. The
  # default is public and is only for experiments. Before anyone else can reach the nodes' network,
  # write your own secret to the file .env, which `docker compose up` reads:
  #   echo "IPAM_CLUSTER_SECRET=$(openssl rand -hex 32)" >> .env
  IPAM_CLUSTER_SECRET: "${IPAM_CLUSTER_SECRET:-this-one-is-for-trying-it-and-everybody-knows-it}"
  IPAM_PEER_AUTH: required
  # The ports below are published only on this machine. Require tokens (docs/run/security.md) before
  # you remove 127.0.0.1 from one of them.
  # IPAM_AUTH: required

services:
  # Only node1 builds the image, because parallel builds of the same tag can fail. The other nodes
  # use that image and never pull one from a registry.
  node1:
    <<: *node
    build:
      context: ../..
    environment:
      <<: *environment
      IPAM_NODE_ID: "1"
      IPAM_RAFT_ADDR: node1:5000
    ports: ["127.0.0.1:8081:8080"]
    volumes: ["node1-data:/data"]

  node2:
    <<: *node
    pull_policy: never
    environment:
      <<: *environment
      IPAM_NODE_ID: "2"
      IPAM_RAFT_ADDR: node2:5000
    ports: ["127.0.0.1:8082:8080"]
    volumes: ["node2-data:/data"]

  node3:
    <<: *node
    pull_policy: never
    environment:
      <<: *environment
      IPAM_NODE_ID: "3"
      IPAM_RAFT_ADDR: node3:5000
    ports: ["127.0.0.1:8083:8080"]
    volumes: ["node3-data:/data"]

  nginx:
    image: nginx:stable
    restart: unless-stopped
    ports: ["127.0.0.1:8080:80"]
    volumes: ["./nginx.conf:/etc/nginx/nginx.conf:ro"]
    healthcheck:
      test: ["CMD", "curl", "-fs", "-o", "/dev/null", "http://localhost/api/v1/health"]
      interval: 5s
      timeout: 3s
      retries: 3

volumes:
  node1-data:
  node2-data:
  node3-data:
