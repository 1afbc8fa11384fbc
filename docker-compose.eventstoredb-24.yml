# Replaces KurrentDB with EventStoreDB 24.10, whose image has another user and data directory. It needs Docker Compose 2.24.4 or later.
# Use it from the first start, and with every command. Never open an existing volume with an older server.
#
#   docker compose -f docker-compose.yml -f docker-compose.eventstoredb-24.yml up --wait
x-server: &server
  image: ${EVENTSTORE_IMAGE:-docker.eventstore.com/eventstore/eventstoredb-ee:24.10.17-x64-8.0-bookworm-slim}
  # A new volume inherits the owner of this directory, which the image creates for user 1000.
  environment: { EVENTSTORE_DB: /var/lib/eventstore }

services:
  eventstoredb:
    <<: *server
    volumes: !override ['eventstoredb-data:/var/lib/eventstore']
  node1:
    <<: *server
    volumes: !override ['node1-data:/var/lib/eventstore', 'node1-certificate:/certificate:ro', 'trusted:/trusted:ro']
  node2:
    <<: *server
    volumes: !override ['node2-data:/var/lib/eventstore', 'node2-certificate:/certificate:ro', 'trusted:/trusted:ro']
  node3:
    <<: *server
    volumes: !override ['node3-data:/var/lib/eventstore', 'node3-certificate:/certificate:ro', 'trusted:/trusted:ro']
  certificates:
    environment: { NODE_OWNER: '1000:1000' }
