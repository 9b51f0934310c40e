# Five hosts in no swarm, each with its own engine. ../README.md has the first lesson.
name: class

x-node: &node
  image: swarm-class-node
  pull_policy: never        # node1 builds it
  privileged: true          # an engine needs that
  cgroup: private           # the entrypoint sees only the node's own control groups
  tmpfs: /run:exec,mode=755 # empty at each boot
  stop_grace_period: 20m    # a limit; a shutdown ends with the last task

services:
  node1:
    <<: *node
    build: {context: ../.., dockerfile: examples/containers/Dockerfile}
    hostname: node1
    networks: {default: {ipv4_address: 192.0.2.11}}
    ports: ["127.0.0.1:8081:8080"]
    volumes: ["node1:/disk", "shared:/shared", ".:/laptop"]
  node2:
    <<: *node
    hostname: node2
    networks: {default: {ipv4_address: 192.0.2.12}}
    ports: ["127.0.0.1:8082:8080"]
    volumes: ["node2:/disk", "shared:/shared", ".:/laptop"]
  node3:
    <<: *node
    hostname: node3
    networks: {default: {ipv4_address: 192.0.2.13}}
    ports: ["127.0.0.1:8083:8080"]
    volumes: ["node3:/disk", "shared:/shared", ".:/laptop"]
  node4:
    <<: *node
    hostname: node4
    networks: {default: {ipv4_address: 192.0.2.14}}
    ports: ["127.0.0.1:8084:8080"]
    volumes: ["node4:/disk", "shared:/shared", ".:/laptop"]
  node5:
    <<: *node
    hostname: node5
    networks: {default: {ipv4_address: 192.0.2.15}}
    ports: ["127.0.0.1:8085:8080"]
    volumes: ["node5:/disk", "shared:/shared", ".:/laptop"]

  # Forwards the usual ports of courses to node1. It starts last, so that the nodes run even if the
  # laptop already uses one of these ports.
  ports:
    image: swarm-class-node
    pull_policy: never
    ports:
      - 127.0.0.1:80:80
      - 127.0.0.1:8000:8000
      - 127.0.0.1:8080:8080
    depends_on:
      node1: &booted {condition: service_healthy}
      node2: *booted
      node3: *booted
      node4: *booted
      node5: *booted
    cap_add: [NET_ADMIN]
    sysctls: {net.ipv4.ip_forward: 1}
    init: true
    entrypoint:
      - sh
      - -ec
      - |
        iptables -t nat -A PREROUTING -p tcp -j DNAT --to 192.0.2.11
        iptables -t nat -A POSTROUTING -j MASQUERADE
        touch /run/booted
        exec sleep infinity

networks:
  default:
    name: class
    ipam:
      config: [{subnet: 192.0.2.0/24}]    # reserved for examples, so no real network has it

volumes: {node1: {}, node2: {}, node3: {}, node4: {}, node5: {}, shared: {}}
