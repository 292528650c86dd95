/** What nearly every layer of `node/src/kv` may import. */
const KV_BASICS = [
  'node/src/redis/',
  'node/src/paxos/cluster-version.ts',
  'node/src/kv/limits.ts',
  'node/src/kv/error-replies.ts',
  'node/src/kv/refused-command.ts',
  'node/src/kv/growing-bytes.ts',
];
const KV_COMMAND_IMPORTS = [
  ...KV_BASICS,
  'node/src/kv/heap/key-record.ts',
  'node/src/kv/heap/value-type.ts',
  'node/src/kv/keyspace/',
  'node/src/kv/work/',
  'node/src/kv/collections/',
  'node/src/kv/dump/',
  'node/src/kv/declaration/',
];
const KV_STORE_COMMAND_IMPORTS = [
  ...KV_COMMAND_IMPORTS,
  'node/src/kv/state/',
  'node/src/kv/wrappers/',
  'node/src/kv/scope/',
  'node/src/kv/scripts/',
];

/**
 * The architecture as a table: folder → what its files may import besides their own folder. Dependencies
 * point one way, and `docs/internals/architecture.md` explains why. Tests and contract suites are exempt.
 *
 * An entry that ends with `/` is a folder with everything below it. An entry that ends with `:` is all
 * built-in modules of Node.js, and any other entry is one file or one package. The prefix `type ` allows only
 * `import type`, which is erased before the program runs. All layers above the core use ballots and their
 * order.
 */
export const IMPORT_TABLE: Readonly<Record<string, readonly string[]>> = {
  // The pure parts: values in, values out.
  'node/src/paxos': [],
  'node/src/lua': ['node/src/liveness/progress-counter.ts'],
  // What Redis defines, and both servers and clients need: replies, numbers, patterns.
  'node/src/redis': [],
  'node/src/gateway-protocol': ['node/lib/admin-api/replication.ts'],
  'node/src/kv': ['node/src/kv/', 'node/src/redis/'],
  // The layers of kv, from the bottom up. The row above applies to the store, which assembles them.
  'node/src/kv/heap': [],
  'node/src/kv/keyspace': [
    'type node/src/kv/heap/',
    'type node/src/kv/collections/collection-value.ts',
    'type node/src/kv/collections/pages/sequence.ts',
    'type node/src/kv/work/element-meter.ts',
    'type node/src/kv/work/lazy-reply.ts',
    'node/src/redis/',
  ],
  'node/src/kv/work': [...KV_BASICS, 'node/src/liveness/progress-counter.ts', 'node/src/kv/keyspace/'],
  'node/src/kv/collections': [
    ...KV_BASICS,
    'node/src/kv/heap/',
    'node/src/kv/keyspace/',
    'node/src/kv/work/',
  ],
  'node/src/kv/dump': [
    ...KV_BASICS,
    'node/src/kv/heap/key-record.ts',
    'node/src/kv/heap/value-type.ts',
    'node/src/kv/keyspace/',
    'node/src/kv/work/',
    'node/src/kv/collections/',
    'node:zlib',
  ],
  'node/src/kv/state': [
    ...KV_BASICS,
    'node/src/kv/dump/dump-format.ts',
    'node/src/kv/keyspace/',
    'node/src/kv/scripts/limits.ts',
  ],
  'node/src/kv/database': [
    ...KV_BASICS,
    'node/src/liveness/progress-counter.ts',
    'node/src/kv/heap/',
    'node/src/kv/keyspace/',
    'node/src/kv/work/',
    'node/src/kv/collections/',
    'node/src/kv/state/',
  ],
  'node/src/kv/wrappers': [...KV_BASICS, 'type node/src/kv/heap/key-record.ts'],
  'node/src/kv/declaration': [
    ...KV_BASICS,
    'node/src/kv/keyspace/',
    'node/src/kv/work/',
    'node/src/kv/wrappers/',
  ],
  // Data commands see a `Keyspace` and nothing behind it. Only the list of all commands needs the last two
  // files.
  'node/src/kv/commands': [
    ...KV_COMMAND_IMPORTS,
    'node/src/kv/commands/internal/exec.ts',
    'node/src/kv/commands/pubsub/publish.ts',
    'node/src/kv/commands/scripting/scripts.ts',
  ],
  'node/src/kv/scope': [
    ...KV_BASICS,
    'type node/src/kv/wrappers/',
    'type node/src/kv/keyspace/',
    'type node/src/kv/work/',
    'type node/src/kv/state/',
    'type node/src/kv/database/',
    'node/src/kv/declaration/',
    'node/src/kv/scripts/limits.ts',
    'type node/src/lua/',
  ],
  'node/src/kv/scripts': [
    ...KV_BASICS,
    'node/src/kv/state/',
    'node/src/kv/work/',
    'node/src/kv/declaration/',
    'node/src/kv/scope/',
    'node/src/kv/keyspace/',
    'node/src/kv/wrappers/internal-codes.ts',
    'node/src/kv/commands/support/random-choice.ts',
    'node/src/kv/wrappers/internal-codes.ts',
    'node/src/lua/',
    'node:crypto',
  ],
  'node/src/kv/acl': [
    ...KV_BASICS,
    'type node/src/kv/keyspace/',
    'node/src/kv/state/',
    'node/src/kv/wrappers/',
    'node/src/kv/declaration/',
    'node/src/kv/commands/client-commands.ts',
    'node/src/lua/budget.ts',
  ],
  'node/src/kv/commands/pubsub': [
    ...KV_STORE_COMMAND_IMPORTS,
    'node/src/kv/commands/support/',
    'node/src/liveness/progress-counter.ts',
  ],
  'node/src/kv/commands/scripting': KV_STORE_COMMAND_IMPORTS,
  'node/src/kv/commands/internal': [
    ...KV_STORE_COMMAND_IMPORTS,
    'node/src/kv/acl/',
    'node/src/kv/commands/support/',
  ],
  'node/src/kv/eviction': [
    ...KV_BASICS,
    'node/src/kv/heap/',
    'node/src/kv/state/',
    'type node/src/kv/work/',
    'node/src/kv/database/',
    'node/src/kv/wrappers/',
    'node/src/kv/declaration/',
  ],
  'node/src/kv/rules': [
    ...KV_STORE_COMMAND_IMPORTS,
    'node/src/kv/database/',
    'node/src/kv/acl/',
    'node/src/kv/commands/',
    'node/src/lua/',
  ],
  'node/src/kv/execution': [
    'type node/src/codec/session-tag.ts',
    'node/src/kv/rules/current.ts',
    ...KV_BASICS,
    'type node/src/kv/eviction/',
    'node/src/kv/keyspace/',
    'node/src/kv/work/',
    'type node/src/kv/collections/',
    'node/src/kv/state/',
    'type node/src/kv/database/',
    'node/src/kv/wrappers/',
    'node/src/kv/declaration/',
    'node/src/kv/scope/',
    'node/src/kv/acl/',
    'node/src/kv/commands/',
  ],
  'node/src/codec': [
    'type node/src/kv/eviction/usage-tracker.ts',
    'type node/src/kv/keyspace/channel-message.ts',
    'node/src/paxos/',
    'node/lib/errors.ts',
    'node:zlib',
  ],
  'node/src/replication': [
    'node/lib/admin-api/replication.ts',
    'node/lib/admin-api/request-fields.ts',
    'type node/src/paxos/',
    'node/src/paxos/cluster-version.ts',
    'node/src/codec/wal-record.ts',
    'node/lib/errors.ts',
  ],
  'node/src/snapshot/format': [
    'node/src/replication/',
    'node/src/kv/state/digest.ts',
    'type node/src/paxos/',
    'node/src/paxos/cluster-version.ts',
    'type node/src/kv/',
    'type node/src/redis/',
    'node/src/kv/collections/',
    'node/src/kv/limits.ts',
    'node/src/kv/state/definitions.ts',
    'node/src/kv/store-restorer.ts',
    'node/src/kv/heap/key-record.ts',
    'node/src/kv/heap/value-type.ts',
    'node/src/codec/',
    'node/lib/errors.ts',
    'node:crypto',
    'node:zlib',
  ],

  // Authentication and secure channels.
  'node/src/auth': [
    'node/src/kv/',
    'node/src/redis/',
    'node/src/replica/replica-api.ts',
    'node/lib/errors.ts',
    'node/src/config-files/file-reloader.ts',
    'node/src/config-files/small-files.ts',
    'node:',
  ],
  'node/src/tls': [
    'node/lib/addresses.ts',
    'node/lib/errors.ts',
    'node/src/config-files/file-reloader.ts',
    'node/src/config-files/small-files.ts',
    'node:',
  ],

  // I/O: files and peer links.
  'node/src/storage': [
    'node/lib/file-lock.ts',
    'node/lib/sync-directory.ts',
    'node/src/paxos/',
    'node/src/codec/',
    'node/lib/errors.ts',
    'node:',
  ],
  'node/src/link': [
    'node/lib/addresses.ts',
    'type node/src/paxos/',
    'node/src/paxos/ballot.ts',
    'node/src/codec/',
    'node/lib/errors.ts',
    'type node/src/events/',
    'type node/src/auth/',
    'type node/src/tls/',
    'node/src/net/',
    'node/lib/logging/',
    'node/lib/retry/',
    'node/src/liveness/pulse-format.ts',
    'type node/src/liveness/',
    'ws',
    'node:',
  ],

  // Snapshots: taken, stored on disk, sent to other replicas and restored.
  'node/src/snapshot': [
    'node/lib/admin-api/replication.ts',
    'node/src/snapshot/format/',
    'type node/src/memory/',
    'type node/lib/memory/',
    'node/src/paxos/cluster-version.ts',
    'type node/src/paxos/',
    'type node/src/kv/',
    'type node/src/redis/',
    'node/src/kv/collections/collection-value.ts',
    'node/src/kv/store.ts',
    'node/src/kv/store-restorer.ts',
    'node/src/codec/snapshot-message.ts',
    'node/src/storage/failures.ts',
    'type node/src/storage/',
    'node/lib/errors.ts',
    'type node/src/events/',
  ],

  // The guard of a replica's real memory.
  'node/src/memory': ['node/lib/memory-limit.ts', 'node/lib/memory/', 'node:'],

  // What the replica, paxosctl and the operator share. It imports from none of them.
  'node/lib': ['node:'],
  'node/lib/memory': [],
  'node/lib/sharding': [],

  // The thread that reports a busy replica as alive, to peers and probes.
  'node/src/liveness': [
    'node/lib/installed-files.ts',
    'node/src/net/socket-handles.ts',
    'type node/src/paxos/ballot.ts',
    'node:',
  ],

  // Wait helpers for the tests of any folder.
  'node/src/testing': ['node:'],

  // Log messages; the operator uses it, too.
  'node/lib/logging': [
    'node/lib/source-positions.ts',
    'node/lib/control-characters.ts',
    'node/lib/errors.ts',
  ],

  // The delays between retries, for any program.
  'node/lib/retry': [],

  // The client and the responses of the admin port, for paxosctl, the console, `npm start` and the operator.
  'node/lib/admin-api': [
    'node/lib/sharding/',
    'node/lib/errors.ts',
    'node:http',
    'node:https',
    'type node:stream',
    'type node:tls',
  ],

  // What happens in a replica, for metrics and log messages.
  'node/src/events': ['type node/src/paxos/'],

  // Pub/sub, keyspace notifications and invalidations.
  'node/src/pubsub': [
    'node/src/kv/',
    'node/src/redis/',
    'node/src/paxos/ballot.ts',
    'node/src/codec/pubsub-message.ts',
  ],

  // Admission, fairness, timeouts and time slices.
  'node/src/flow': [
    'type node/src/events/',
    'node/src/kv/wrappers/',
    'type node/src/memory/',
    'type node/lib/memory/',
    'type node/src/paxos/ballot.ts',
    'node:',
  ],
  'node/src/flow/memory': [
    'type node/src/events/',
    'type node/src/flow/event-loop.ts',
    'type node/src/net/transfer-progress.ts',
  ],

  // The driver: the only loop.
  'node/src/replica': [
    'node/src/replication/',
    'node/lib/addresses.ts',
    'node/src/net/peer-address.ts',
    'node/src/flow/',
    'type node/lib/admin-api/content-checks.ts',
    'node/lib/admin-api/replication.ts',
    'node/lib/admin-api/halt.ts',
    'type node/src/memory/',
    'type node/lib/memory/',
    'node/src/pubsub/',
    'node/src/paxos/',
    'node/src/kv/',
    'node/src/redis/',
    'node/src/codec/',
    'node/src/storage/write-ahead-log.ts',
    'node/src/storage/failures.ts',
    'node/src/storage/files/files.ts',
    'node/src/snapshot/',
    'node/src/link/links.ts',
    'node/src/events/',
    'node/lib/errors.ts',
  ],

  // Watches, independent of the server that delivers them.
  'node/src/watch': [
    'type node/src/kv/',
    'type node/src/redis/',
    'node/src/kv/heap/value-type.ts',
    'node/src/kv/database/changes/change-listener.ts',
  ],

  // Request tracing.
  'node/src/trace': [
    'node/lib/installed-files.ts',
    'type node/src/replica/writes/pending-writes.ts',
    'node/src/replica/replica-api.ts',
    'node/src/kv/',
    'node/src/redis/',
    'type node/src/paxos/',
    'node/src/paxos/ballot.ts',
    'node/lib/logging/log-throttle.ts',
    'node:fs',
    '@opentelemetry/api',
    '@opentelemetry/core',
    '@opentelemetry/exporter-trace-otlp-http',
    '@opentelemetry/resources',
    '@opentelemetry/sdk-trace',
  ],

  // The servers for clients and operators.
  'node/src/resp': [
    'node/src/replica/resumable/sessions-api.ts',
    'node/src/replica/space-failures.ts',
    'node/src/gateway-protocol/',
    'node/lib/addresses.ts',
    'type node/src/snapshot/backup.ts',
    'node/src/flow/',
    'node/src/replica/request-limits.ts',
    'node/src/pubsub/',
    'type node/src/codec/pubsub-message.ts',
    'node/src/paxos/cluster-version.ts',
    'node/src/net/',
    'node/lib/release.ts',
    'node/src/replica/replica-api.ts',
    'node/src/kv/',
    'node/src/redis/',
    'type node/src/paxos/',
    'node/src/paxos/ballot.ts',
    'node/lib/errors.ts',
    'type node/src/events/',
    'node/src/auth/',
    'type node/src/tls/',
    'node:',
  ],
  'node/src/replication-plan': [
    'node/src/replication/problems.ts',
    'node/lib/sharding/',
    'node/lib/admin-api/split-pace.ts',
    'node/lib/admin-api/replication.ts',
  ],
  'node/src/sharding': ['node/lib/admin-api/', 'node/lib/sharding/'],
  'node/src/sentinel': [
    'node/lib/addresses.ts',
    'node/src/resp/',
    'node/src/redis/',
    'node/src/kv/',
    'node/lib/release.ts',
    'type node/src/replica/replica-api.ts',
    'type node/src/paxos/',
    'type node/src/net/',
    'type node/src/events/',
    'type node/src/auth/',
    'type node/src/tls/',
    'node:',
  ],
  'node/src/http': [
    'node/src/net/transfer-progress.ts',
    'node/lib/addresses.ts',
    'node/src/flow/',
    'node/src/replica/request-limits.ts',
    'node/lib/release.ts',
    'node/src/net/connection-limits.ts',
    'node/src/net/patient-timer.ts',
    'node/src/net/socket-handles.ts',
    'node/src/replica/replica-api.ts',
    'node/src/kv/',
    'node/src/redis/',
    'node/src/watch/',
    'type node/src/paxos/',
    'node/src/paxos/ballot.ts',
    'node/lib/errors.ts',
    'type node/src/events/',
    'node/src/auth/',
    'type node/src/tls/',
    'express',
    'ws',
    'node:',
  ],
  'node/src/admin': [
    'node/lib/installed-files.ts',
    'node/lib/addresses.ts',
    'node/lib/control-characters.ts',
    'node/lib/admin-api/',
    'node/src/net/connection-limits.ts',
    'node/src/replica/replica-api.ts',
    'type node/src/replica/admin-api.ts',
    'type node/src/replica/apply/content-checks.ts',
    'node/src/kv/',
    'node/src/redis/',
    'type node/src/paxos/',
    'node/src/paxos/ballot.ts',
    'node/lib/errors.ts',
    'node/src/observe/',
    'type node/src/events/',
    'node/lib/logging/',
    'node/src/codec/value-checksum.ts',
    'node/src/codec/wal-record.ts',
    'node/src/net/reachable-host.ts',
    'type node/src/snapshot/backup.ts',
    'type node/src/snapshot/log-retention.ts',
    'node/src/replication/step-fields.ts',
    'type node/src/liveness/',
    // The admin port speaks HTTP, too.
    'node/src/http/',
    'node/src/auth/',
    'type node/src/tls/',
    'express',
    'node:',
  ],
  'node/src/observe': [
    'node/lib/admin-api/replication.ts',
    'node/lib/memory-limit.ts',
    'node/lib/addresses.ts',
    'type node/src/pubsub/',
    'type node/src/events/',
    'node/lib/logging/',
    'node/src/kv/state/digest.ts',
    'node/src/kv/state/digest-history.ts',
    'type node/src/replica/replica-api.ts',
    'type node/src/watch/',
    'type node/src/paxos/',
    'node/src/paxos/ballot.ts',
    'prom-client',
    'node:',
  ],

  // Sockets, configuration files and command lines, for any program.
  'node/src/net': [
    'node/lib/addresses.ts',
    'node/lib/errors.ts',
    'node/lib/logging/log-throttle.ts',
    'node:',
  ],
  'node/src/config-files': ['node/lib/errors.ts', 'node:'],
  'node/lib/cli': [
    'node/lib/file-lock.ts',
    'node/lib/control-characters.ts',
    'node/lib/errors.ts',
    'node/lib/release.ts',
    'node/lib/logging/suggestion.ts',
    'node/lib/sync-directory.ts',
    'node:',
  ],

  // The composition root: the options, the start and the shutdown of a replica's process.
  'node/src/process': ['node/src/', 'node/lib/', 'node:'],
  'node/src': ['node/src/', 'node/lib/', 'node:'],

  // The operator. The resource and the objects that it requires, as pure functions.
  'operator/src/resource': ['node/lib/schedule/', 'node/lib/sharding/'],
  'operator/src/desired': [
    'node/lib/sharding/',
    'node/lib/addresses.ts',
    'operator/src/resource/',
    'type @kubernetes/client-node',
  ],
  // What to do next.
  'operator/src/plan': [
    'node/lib/sharding/',
    'type node/lib/admin-api/archive-status.ts',
    'type node/lib/admin-api/capacity.ts',
    'node/lib/admin-api/replication.ts',
    'node/lib/admin-api/halt.ts',
    'node/lib/memory/budget.ts',
    'operator/src/resource/',
  ],
  // Talks to the replicas. Their responses are the input of the plan.
  'operator/src/replica-client': ['node/lib/admin-api/', 'type operator/src/plan/observed.ts', 'node:'],
  // Observes, decides with the plan, executes the actions and reports the status.
  'operator/src/controller': [
    'operator/src/resource/',
    'operator/src/desired/',
    'operator/src/plan/',
    'operator/src/kube/',
    'operator/src/pki/',
    'operator/src/replica-client/',
    'node/lib/retry/',
    'node/lib/schedule/',
    'node:',
  ],
  // Shows the operator's view of all clusters to users who have forwarded its port.
  'operator/src/fleet': [
    'node/lib/admin-api/http-client.ts',
    'operator/src/replica-client/replica-client.ts',
    'operator/src/resource/',
    'operator/src/desired/',
    'operator/src/kube/',
    'operator/src/controller/cluster-objects.ts',
    'operator/src/controller/read-objects.ts',
    'node:',
  ],
  // The operator's Kubernetes runtime, which works with any API server and any kind of object.
  'operator/src/kube': ['node/lib/retry/', '@kubernetes/client-node', 'node:'],
  'operator/src': [
    'node/lib/addresses.ts',
    'operator/src/',
    'node/lib/cli/',
    'node/lib/errors.ts',
    'node/lib/logging/',
    'prom-client',
    'node:',
  ],
  // `kubectl paxoskv`. It imports no package: its archives hold only these files and Node.js.
  'operator/plugin': ['operator/src/', 'node/ctl/', 'node/src/', 'node/lib/', 'node:'],

  // Never shipped, and imported by nothing that is.
  'node/simulation': ['node/src/', 'node/gateway/core/', 'node/lib/', 'node:'],
  // Programs of their own, shipped with the replica.
  'node/local': ['node/bin/program-file.mjs', 'node/ctl/', 'node/src/', 'node/lib/', 'node:'],
  // The gateway loads little of the replica and no package, so that it stays small.
  'node/gateway': [
    'node/gateway/core/',
    'node/lib/',
    'node/src/config-files/',
    'node/src/gateway-protocol/',
    'node/src/memory/process-memory.ts',
    'node/src/net/',
    'node/src/paxos/cluster-version.ts',
    'node/src/process/options/address-options.ts',
    'node/src/resp/connection/socket-transport.ts',
    'node/src/resp/limits.ts',
    'node/src/resp/socket-server.ts',
    'type node/src/sentinel/named-master.ts',
    'node/src/tls/',
    'node:',
  ],
  'node/gateway/core': [
    'node/lib/admin-api/replication.ts',
    'node/lib/retry/',
    'node/src/gateway-protocol/',
    'node/src/paxos/ballot.ts',
  ],
  'node/ctl': [
    'node/src/',
    'node/lib/',
    'node/client/',
    '@aws-sdk/client-s3',
    '@aws-sdk/credential-providers',
    'croner',
    'prom-client',
    'node:',
  ],
  // Cron schedules, as both the archiver and the operator read them.
  'node/lib/schedule': ['croner'],
  // Issues X.509 certificates, and knows nothing of Kubernetes.
  'operator/src/pki': ['@peculiar/x509', 'reflect-metadata', 'node:'],
  // It also runs in browsers.
  'node/client': [],
  // Fakes that the operator's tests run against.
  'operator/testing': ['operator/src/', 'node:'],
  bench: [
    'node/src/',
    'node/lib/',
    'node/local/',
    'node/ctl/redis/redis-connection.ts',
    'test/testing/resp-connection.ts',
    'test/testing/standby-jobs.ts',
    'test/testing/standby-link.ts',
    'scripts/generate/draft.ts',
    'scripts/generate/generated-parts.ts',
    'node:',
  ],
  // Descriptions of the Grafana dashboards, which `scripts` converts to JSON.
  'monitoring/dashboards': ['@grafana/grafana-foundation-sdk/'],
  // Descriptions of the alerts, which `scripts` converts to Prometheus rules.
  'monitoring/alerts': ['node:'],
  scripts: [
    // The images of every release are built for the end-to-end stories.
    'test/e2e/images.ts',
    'test/testing/commit-sources.ts',
    'test/testing/releases.ts',
    'package.json',
    'node/src/',
    'node/lib/',
    'operator/src/resource/',
    'operator/src/controller/cluster-objects.ts',
    'node/bin/program-file.mjs',
    'scripts/generate/',
    'js-yaml',
    'rolldown',
    'node:',
  ],
  // The demo installs PaxosKV with the code of the end-to-end stories.
  'scripts/demo': [
    'scripts/check/shell.ts',
    'scripts/kubernetes/',
    'test/crd/api-server.ts',
    'test/e2e/testing/cluster.ts',
    'test/e2e/testing/evidence.ts',
    'test/e2e/testing/kube.ts',
    'test/e2e/testing/kubectl-listening.ts',
    'test/e2e/testing/load-protocol.ts',
    'test/e2e/testing/nodes.ts',
    'test/e2e/testing/operator.ts',
    'test/e2e/testing/waiting.ts',
    'test/testing/resp-connection.ts',
    'node/lib/',
    'node:',
  ],
  // Manifests and reference pages are generated from the same descriptions that the programs use.
  'scripts/generate': [
    'node/src/',
    'node/lib/',
    'node/ctl/cli/paxosctl.ts',
    'node/gateway/metrics.ts',
    'node/gateway/options.ts',
    'operator/src/resource/',
    'operator/src/controller/permissions.ts',
    'operator/src/metrics.ts',
    'monitoring/dashboards/',
    'monitoring/alerts/',
    'bench/manual/files.ts',
    // These fixtures provide the registries of metrics without a running cluster.
    'node/ctl/archive/testing/example-metrics.ts',
    'node/src/observe/testing/example-metrics.ts',
    'node/src/replica/testing/store-replica.ts',
    'type prom-client',
    'js-yaml',
    'node:',
  ],
  // Validates the operator's objects against a real API server, through kubectl.
  'test/crd': ['operator/src/resource/', 'operator/src/desired/', 'node:'],
  test: [
    // The end-to-end runner gets its cluster in the same way as the gate.
    'scripts/check/',
    'scripts/kubernetes/',
    'node/src/',
    'node/lib/',
    'node/local/',
    'node/ctl/',
    'operator/src/resource/',
    'monitoring/alerts/',
    'node:',
    'ioredis',
    'js-yaml',
    'puppeteer-core',
    'redis',
  ],
};

/** Folders whose files must not use I/O, timers, clocks, randomness or `async`. */
export const PURE_FOLDERS: readonly string[] = [
  'node/src/paxos',
  'node/src/redis',
  'node/src/kv',
  'node/src/lua',
  'node/src/codec',
  'node/src/replication',
  'node/src/snapshot/format',
  'node/gateway/core',
  'node/src/replication-plan',
  'node/src/flow/memory',
  'operator/src/resource',
  'operator/src/desired',
  'operator/src/plan',
];

/** Assertions are allowed everywhere. */
export const IMPORTED_ANYWHERE = 'node:assert/strict';

/** What shipped code and its tests must never import. */
export const NEVER_SHIPPED: readonly string[] = [
  'node/simulation/',
  'node/local/',
  'operator/testing/',
  'bench/',
  'monitoring/dashboards/',
  'test/',
  'scripts/',
];
