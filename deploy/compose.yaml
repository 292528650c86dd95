# Three replicas and a gateway on one machine, on the same ports as `npm start`: see docs/start/containers.md.
name: paxoskv

x-container: &container
  image: ${PAXOSKV_IMAGE:-paxoskv/node:0.7.0}
  # Do not pull: an image with this name in a public registry does not come from this project.
  pull_policy: never
  restart: unless-stopped
  read_only: true
  cap_drop: [ALL]
  security_opt: [no-new-privileges]
  stop_grace_period: 15s
  environment:
    PAXOSCTL_ENDPOINTS: replica-0,replica-1,replica-2
    # The ports are published only on localhost. Set a password and a cluster secret before you change that.
    PAXOSKV_NO_AUTHENTICATION: 'true'

# An empty replica bootstraps a cluster only if all of these replicas respond and are also empty.
x-peers: &peers '--peers=replica-0,replica-1,replica-2'

x-server: &server
  <<: *container
  healthcheck:
    # Uses bash, because starting Node.js for each check would use more CPU than an idle replica.
    test: >-
      bash -c "exec 3<>/dev/tcp/127.0.0.1/9379
      && printf 'GET /readyz HTTP/1.0\r\n\r\n' >&3 && grep '^HTTP/1.1 200' <&3"
    interval: 2s
    timeout: 5s
    retries: 5
    # Allows enough time to load a large snapshot.
    start_period: 5m

services:
  # Applications connect here. It has no depends_on, so that work on a replica never stops it.
  gateway:
    <<: *server
    entrypoint: [paxoskv-gateway]
    command: ['--endpoints=replica-0,replica-1,replica-2', '--listen-host=::']
    # Without a quorum, it waits for up to 40 s for the replies to the requests that it has accepted.
    stop_grace_period: 45s
    # Prevents Docker from creating an anonymous volume.
    tmpfs: [/data]
    ports: ['127.0.0.1:6379:6379']
  replica-0:
    <<: *server
    command: [--host=replica-0, *peers]
    volumes: ['replica-0:/data']
    ports: ['127.0.0.1:6378:6379', '127.0.0.1:8379:8379', '127.0.0.1:9379:9379']
  replica-1:
    <<: *server
    command: [--host=replica-1, *peers]
    volumes: ['replica-1:/data']
    ports: ['127.0.0.1:6380:6379', '127.0.0.1:8380:8379', '127.0.0.1:9380:9379']
  replica-2:
    <<: *server
    command: [--host=replica-2, *peers]
    volumes: ['replica-2:/data']
    ports: ['127.0.0.1:6381:6379', '127.0.0.1:8381:8379', '127.0.0.1:9381:9379']
  # Replaces a member that has lost its volume.
  heal:
    <<: *container
    entrypoint: [paxosctl, heal, --watch]
    # Prevents Docker from creating an anonymous volume.
    tmpfs: [/data]

volumes:
  replica-0:
  replica-1:
  replica-2:
