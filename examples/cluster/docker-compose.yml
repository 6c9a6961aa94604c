# Three nodes of ipam and nginx in front of them.
#   cd examples/cluster && docker-compose up -d
#   curl http://localhost:8080/api/v1/health          # through nginx; the page is at /
#   curl http://localhost:8081/api/v1/cluster/status  # a node directly: 8081, 8082, 8083
#   docker-compose down            # stops it; with -v the data goes too

x-node: &node
  image: ipam
  build:
    context: ../..
  restart: unless-stopped
  stop_grace_period: 20s
  # One name for all nodes that there are, by which nginx finds them.
  networks: {default: {aliases: [nodes]}}

x-environment: &environment
  IPAM_CLUSTER_ID: "100"
  IPAM_INITIAL_MEMBERS: "1:node1:5000,2:node2:5000,3:node3:5000"
  # What the nodes prove to each other. A variable with a default, so that `docker-compose up -d`
  # works as it stands; set your own before anybody else can reach the network of the nodes, in a file
  # that each `docker-compose up` reads (the nodes refuse one another where it is not the same):
  #   echo "IPAM_CLUSTER_SECRET=$(openssl rand -hex 32)" >> .env
  IPAM_CLUSTER_SECRET: "${IPAM_CLUSTER_SECRET:-this-one-is-for-trying-it-and-everybody-knows-it}"
  IPAM_PEER_AUTH: required
  # Who reaches the ports below may change everything, and they are open on all addresses of this
  # machine: ask for tokens ("required"; docs/security.md), or write "127.0.0.1:8081:8080".
  IPAM_AUTH: "off"

services:
  node1:
    <<: *node
    environment:
      <<: *environment
      IPAM_NODE_ID: "1"
      IPAM_RAFT_ADDR: node1:5000
    ports: ["8081:8080"]
    volumes: ["node1-data:/data"]

  node2:
    <<: *node
    environment:
      <<: *environment
      IPAM_NODE_ID: "2"
      IPAM_RAFT_ADDR: node2:5000
    ports: ["8082:8080"]
    volumes: ["node2-data:/data"]

  node3:
    <<: *node
    environment:
      <<: *environment
      IPAM_NODE_ID: "3"
      IPAM_RAFT_ADDR: node3:5000
    ports: ["8083:8080"]
    volumes: ["node3-data:/data"]

  nginx:
    image: nginx:stable
    restart: unless-stopped
    ports: ["8080:80"]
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
