/**
 * The codes of internal commands, which only PaxosKV itself sends, such as those for HTTP, transactions and
 * sessions.
 */
export const INTERNAL = {
  exec: 200,
  /** A transaction that only reads. */
  readExec: 207,
  put: 201,
  delete: 202,
  get: 203,
  list: 204,
  elements: 672,
  nop: 205,
  watch: 206,
  openSession: 210,
  endSession: 211,
  once: 212,
  txn: 213,
  /** The leader proposes this command to replicate the quota and whether its disk is full. */
  growth: 220,
  /** The memory budget of scripts, which the leader also proposes: see `state/script-memory.ts`. */
  scriptMemory: 221,
  /** Names the slot of a content check: see `replica/apply/content-checks.ts`. */
  check: 222,
  /** The safe quota, which the leader proposes: see `state/safe-quota.ts`. */
  safeQuota: 226,
  /** The leader proposes this command to have keys evicted: see `state/eviction-candidates.ts`. */
  evict: 227,
  /** A step of replication to a standby cluster: see `replication/step-command.ts`. */
  replicate: 228,
  /** The leader proposes this command until all search indexes are complete. */
  buildIndex: 229,
  /** It proposes this one while an index has entries of deleted documents. */
  purgeIndex: 745,
  /** `FT.AGGREGATE` with `WITHCURSOR`, and the step that the leader proposes while a cursor has expired. */
  aggregateInLog: 747,
  expireCursor: 749,
  /** The steps that open a cursor with stored rows: see `search/aggregation/cursors/staged-rows.ts`. */
  prepareCursor: 750,
  stageRows: 751,
  openCursor: 752,
  /** Large requests, which travel in pieces: see `state/uploads.ts`. */
  beginUpload: 230,
  uploadPiece: 231,
  runUpload: 232,
  dropUpload: 233,
  /** The sessions of resumable connections: see `commands/internal/gateways.ts`. */
  openConnection: 234,
  resumeConnection: 235,
  confirmReplies: 236,
  endConnection: 237,
  renewGateway: 238,
  dropGateway: 239,
  /** Blocked clients. See `waits.ts`. */
  beginWait: 312,
  takeForWait: 313,
  endWait: 314,
  endWaitsOf: 315,
  /** The verdicts on popped elements: see `commands/internal/deliveries.ts`. */
  settleDeliveries: 316,
  expireDeliveries: 317,
  closeConnections: 318,
  /** Names the holder of a direct client's pop that never blocks. */
  deliverPop: 319,
  /** Numbered databases: see `in-database.ts`. */
  inDatabase: 240,
  readInDatabase: 241,
  select: 242,
  /** Settings that change through the admin port: see `commands/internal/settings.ts`. */
  settings: 514,
  /** The subscriber counts that the leader proposes, and `PUBSUB` in a script: see `commands/pubsub`. */
  subscribers: 250,
  pubsub: 610,
  /** Makes the replicas keep a history of pub/sub messages: see `state/message-logging.ts`. */
  logMessages: 251,
  publish: 252,
  /** Publishes the messages of another shard: see `state/relay-cursors.ts`. */
  relay: 253,
  /** A step of `CLIENT PAUSE`: see `state/client-pause.ts`. */
  pause: 254,
  /** Users: see `acl/logged-requests.ts` and `acl/commands/users.ts`. */
  asUser: 640,
  readAsUser: 641,
  setUser: 642,
  deleteUsers: 643,
  manageUser: 644,
} as const;

export function isTransaction(code: number): boolean {
  return code === INTERNAL.exec || code === INTERNAL.readExec;
}

/**
 * The commands that run scripts. Like wrappers they execute other commands, so their codes are needed here.
 */
export const SCRIPT_CODES = {
  eval: 576,
  evalSha: 577,
  evalReadOnly: 578,
  evalShaReadOnly: 579,
  call: 580,
  callReadOnly: 581,
} as const;

export function runsScript(code: number): boolean {
  return code >= SCRIPT_CODES.eval && code <= SCRIPT_CODES.callReadOnly;
}
