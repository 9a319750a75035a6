# Three nodes with both roles (docs/operating/containers.md). They have no login, so only this machine gets their ports.
#
#     docker compose -f config/compose.yml up --wait
#
# Clients on this machine use localhost:9192, and other services of this file kafka-1:9092.
# The console is at http://localhost:13092.
x-node: &node
  image: ${TIDEMARK_IMAGE:-tidemark}
  restart: unless-stopped
  # A node takes a quarter of this for its heap.
  mem_limit: 1g
  ulimits:
    nofile: 100000
  # A node hands over its leaders before it stops.
  stop_grace_period: 2m
  healthcheck:
    test: wget -qO- http://localhost:10092/insyncz
    interval: 5s
    start_period: 2m

x-settings: &settings
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka-1:9093,2@kafka-2:9093,3@kafka-3:9093
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_INTER_BROKER_LISTENER_NAME: INSIDE
  KAFKA_CONSOLE_LISTENER: INSIDE
  KAFKA_HEALTH_PORT: "10092"
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: INSIDE:PLAINTEXT,HOST:PLAINTEXT,CONTROLLER:PLAINTEXT
  KAFKA_DEFAULT_REPLICATION_FACTOR: "3"
  KAFKA_MIN_INSYNC_REPLICAS: "2"

services:
  kafka-1:
    <<: *node
    environment:
      <<: *settings
      KAFKA_NODE_ID: "1"
      KAFKA_ADVERTISED_LISTENERS: INSIDE://kafka-1:9092,HOST://localhost:9192
    ports: ["127.0.0.1:9192:9192", "127.0.0.1:13092:13092"]
    volumes: ["data-1:/var/lib/kafka/data"]
  kafka-2:
    <<: *node
    environment:
      <<: *settings
      KAFKA_NODE_ID: "2"
      KAFKA_ADVERTISED_LISTENERS: INSIDE://kafka-2:9092,HOST://localhost:9292
    ports: ["127.0.0.1:9292:9292"]
    volumes: ["data-2:/var/lib/kafka/data"]
  kafka-3:
    <<: *node
    environment:
      <<: *settings
      KAFKA_NODE_ID: "3"
      KAFKA_ADVERTISED_LISTENERS: INSIDE://kafka-3:9092,HOST://localhost:9392
    ports: ["127.0.0.1:9392:9392"]
    volumes: ["data-3:/var/lib/kafka/data"]

volumes:
  data-1:
  data-2:
  data-3:
