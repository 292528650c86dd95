/**
 * The rules of imports that express the design. An import that breaks none of them is allowed, so a new file
 * or folder normally needs no change here. Tests and their support files are exempt.
 *
 * A name that ends with `/` is a folder with everything below it, or a scope of packages. `node:` stands for
 * all built-in modules. Any other name is one file or one package.
 */
export interface ImportRule {
  /** A sentence, which is shown for an import that breaks the rule. */
  readonly reason: string;
  readonly files: readonly string[];
  readonly exceptFiles?: readonly string[];
  /** If present, the files may import only these names and one another. */
  readonly only?: readonly string[];
  readonly never?: readonly string[];
  /** Exempts `import type`, for a rule that concerns only what is loaded at run time. */
  readonly allowsTypes?: boolean;
}

/** Folders whose files must not use I/O, timers, clocks, randomness or `async`. */
export const PURE_FOLDERS: readonly string[] = [
  'node/gateway/core/',
  'node/lib/gateway-protocol/',
  'node/lib/redis/',
  'node/lib/shard-status/',
  'node/lib/sharding/',
  'node/lib/upgrade/',
  'node/src/codec/',
  'node/src/flow/memory/',
  'node/src/kv/',
  'node/src/paxos/',
  'node/src/replication/',
  'node/src/storage/snapshot/format/',
  'operator/src/desired/',
  'operator/src/plan/',
  'operator/src/resource/',
];

/** What pure code may use from outside the pure folders: hashes, checksums, formats and calculations. */
const PURE_DEPENDENCIES = [
  'node:crypto',
  'node:util',
  'node:zlib',
  'porter2',
  'node/lib/addresses.ts',
  'node/lib/admin-api/capacity.ts',
  'node/lib/admin-api/divergence.ts',
  'node/lib/admin-api/halt.ts',
  'node/lib/admin-api/leader.ts',
  'node/lib/admin-api/loading.ts',
  'node/lib/admin-api/replication.ts',
  'node/lib/admin-api/request-fields.ts',
  'node/lib/admin-api/split-pace.ts',
  'node/lib/counted.ts',
  'node/lib/errors.ts',
  'node/lib/memory/budget.ts',
  'node/lib/progress-counter.ts',
  'node/lib/retry/',
  'node/lib/suggested-command.ts',
  'node/lib/volume-quota.ts',
];

/** The folders of the replica from the bottom up, as `node/src/README.md` lists them. */
const REPLICA_LAYERS = [
  'paxos',
  'kv',
  'codec',
  'events',
  'auth',
  'watch',
  'pubsub',
  'replication',
  'flow',
  'link',
  'storage',
  'replica',
  'sharding',
  'observe',
  'servers',
  'process',
].map((folder) => `node/src/${folder}/`);

/** What only developers use. */
export const NEVER_SHIPPED: readonly string[] = [
  'bench/',
  'monitoring/',
  'node/simulation/',
  'operator/testing/',
  'scripts/',
  'test/',
];

export const IMPORT_TABLE: readonly ImportRule[] = [
  // Purity.
  {
    reason: 'Pure code loads only pure code.',
    files: PURE_FOLDERS,
    only: PURE_DEPENDENCIES,
    allowsTypes: true,
  },
  { reason: 'The Paxos core can be read on its own.', files: ['node/src/paxos/'], only: [] },
  {
    reason: 'The Lua interpreter knows nothing of the store.',
    files: ['node/src/kv/lua/'],
    only: ['node/lib/progress-counter.ts'],
  },
  {
    reason: 'The main loop gets its I/O and its timers as arguments, so that the simulator can run it.',
    files: ['node/src/replica/'],
    only: ['node/src/', 'node/lib/'],
  },

  // The layers.
  { reason: 'Shared code imports no program.', files: ['node/lib/'], only: ['node:', 'croner'] },
  {
    reason: 'The replica imports no other program, and only its own few packages.',
    files: ['node/src/'],
    only: ['node/lib/', 'node:', '@opentelemetry/', 'express', 'porter2', 'prom-client', 'ws'],
  },
  ...REPLICA_LAYERS.map((layer, index) => ({
    reason: 'A folder of the replica imports only the folders below it.',
    files: [layer],
    never: REPLICA_LAYERS.slice(index + 1),
  })),
  {
    reason: 'The operator knows the replicas only through shared code.',
    files: ['operator/src/'],
    never: ['node/src/', 'node/ctl/', 'node/gateway/', 'node/local/', 'operator/plugin/'],
  },
  {
    reason: "The operator's Kubernetes runtime works with any kind of object.",
    files: ['operator/src/kube/'],
    only: ['node/lib/', 'node:', '@kubernetes/client-node'],
  },

  // The path of a request.
  {
    reason: 'Gateways and shards attach to the path of a request only through request-hooks.ts.',
    files: ['node/src/servers/resp/connection/', 'node/src/servers/resp/dispatch/'],
    never: [
      'node/lib/gateway-protocol/',
      'node/lib/shard-status/',
      'node/lib/sharding/',
      'node/src/kv/sharding/',
      'node/src/replica/resumable/',
      'node/src/replica/sharding/',
      'node/src/servers/gateway/',
      'node/src/servers/resp/cluster/',
      'node/src/servers/sharding/',
      'node/src/sharding/',
    ],
  },
  {
    reason: 'A data command sees a Keyspace and nothing behind it.',
    files: ['node/src/kv/commands/'],
    exceptFiles: ['internal', 'pubsub', 'scripting'].map((folder) => `node/src/kv/commands/${folder}/`),
    never: ['database', 'execution', 'scope', 'state'].map((folder) => `node/src/kv/${folder}/`),
  },

  // Shipped code.
  {
    reason: 'Shipped code imports only shipped code.',
    files: ['node/', 'operator/'],
    exceptFiles: NEVER_SHIPPED,
    never: NEVER_SHIPPED,
  },
  {
    reason: 'The gateway loads no package and little of the replica, so that it stays small.',
    files: ['node/gateway/'],
    only: [
      'node:',
      'node/lib/',
      'node/src/flow/guard/process-memory.ts',
      'node/src/paxos/ballot.ts',
      'node/src/paxos/cluster-version.ts',
      'node/src/process/options/address-options.ts',
      'node/src/servers/resp/connection/socket-transport.ts',
      'node/src/servers/resp/limits.ts',
      'node/src/servers/resp/socket-server.ts',
    ],
    allowsTypes: true,
  },
  { reason: 'The client library also runs in browsers.', files: ['node/client/'], only: [] },
  {
    reason: 'The archives of the kubectl plugin hold no package.',
    files: ['operator/plugin/'],
    only: ['operator/src/', 'node/', 'node:'],
  },
];
