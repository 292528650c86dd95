/** Codes of the commands that only our own servers send: what HTTP needs, transactions and sessions. */
export const INTERNAL = {
  exec: 200,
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
  /** What the leader has the cluster agree on: the quota, and that its disk is full. */
  growth: 220,
  /** The memory budget of scripts, which the leader also proposes: see `scripts/memory-budget.ts`. */
  scriptMemory: 221,
  /** Names the slot of a content check: see `replica/apply/content-checks.ts`. */
  check: 222,
  /** Clients that wait for an element: see `waits.ts`. */
  beginWait: 312,
  takeForWait: 313,
  endWait: 314,
  endWaitsOf: 315,
  /** Users: see `acl/logged-requests.ts` and `commands/internal/users.ts`. */
  asUser: 640,
  readAsUser: 641,
  setUser: 642,
  deleteUsers: 643,
  manageUser: 644,
} as const;
