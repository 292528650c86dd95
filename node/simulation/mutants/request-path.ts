/**
 * Mutants of the hooks through which gateways and shards take part in the handling of a Redis request.
 *
 * Many are left to unit tests. Those need a move or a step of a split at one particular moment, or a command
 * that the simulated applications do not send.
 */
import type { Mutant, UnitTest } from './mutant.ts';

const CONNECTION = 'src/servers/resp/connection/connection.ts';
const DISPATCHER = 'src/servers/resp/dispatch/dispatcher.ts';
const RESPONDER = 'src/servers/resp/dispatch/responder.ts';
const ROUTER = 'src/servers/resp/dispatch/request-router.ts';
const ADMISSION = 'src/servers/resp/dispatch/admission-kind.ts';
const ACCESS = 'src/servers/resp/dispatch/client-access.ts';
const DIRECT_CHECK = 'src/servers/sharding/direct-slot-check.ts';
const OWNERSHIP_CHECK = 'src/servers/sharding/ownership-check.ts';
const OVERTAKEN = 'src/servers/sharding/overtaken-requests.ts';
const GATEWAY_CONNECTION = 'src/servers/gateway/gateway-connection.ts';
const RESUMABLE = 'src/servers/gateway/resumable/resumable-connection.ts';
const GATEWAY_CHECK = 'src/servers/gateway/sharding/gateway-slot-check.ts';

function resumptionTest(name: string): UnitTest {
  return { file: 'simulation/gateway/resumption.test.ts', name };
}

function slotCheckTest(name: string): UnitTest {
  return { file: 'simulation/gateway/slot-checks.test.ts', name };
}

function redirectionTest(name: string): UnitTest {
  return { file: 'src/servers/sharding/redirections.test.ts', name };
}

const FIRST_MESSAGES = resumptionTest(
  'a first message opens a session, and pipelined messages share slots of the log',
);
const VISIT = slotCheckTest(
  'a command for all shards runs only in a visit, which reports the hash slots that it has covered',
);

const POSITIONS: readonly Mutant[] = [
  {
    name: 'too large request has no position',
    file: DISPATCHER,
    replace: 'this.#resumption.begin();\n    const entry = commandEntry(name);',
    by: 'const entry = commandEntry(name);',
    why: 'the refusal is taken for a reply that the client already has',
    seenBy: resumptionTest(
      'a connection that begins with a request over a limit gets the error, and stays open',
    ),
  },
  {
    name: 'protocol error has no position',
    file: DISPATCHER,
    replace: 'this.#resumption.begin();\n    this.responder.replyRefused(',
    by: 'this.responder.replyRefused(',
    why: 'the error is taken for a reply that the client already has',
    seenBy: resumptionTest('a connection that begins with invalid input gets the protocol error'),
  },
  {
    name: 'checkpoints are not flushed',
    file: CONNECTION,
    replace: 'this.repliesSent();',
    by: '',
    why: 'no connection gets a session',
    subject: 'gateways',
  },
];

const SESSIONS: readonly Mutant[] = [
  {
    name: 'request runs before it is admitted',
    file: DISPATCHER,
    replace: "admits(entry, args, kind === 'write')",
    by: 'admits(entry, args, false)',
    why: 'a write enters the log without a session, or ahead of an unconfirmed read',
    subject: 'gateways',
  },
  {
    name: 'delegated write needs no session',
    file: RESUMABLE,
    replace: "entry.delegate?.(this.#caller, args)?.access === 'write' ||",
    by: '',
    why: 'ACL SETUSER enters the log without a session',
    subject: 'gateways',
  },
  {
    name: 'writes bypass the session',
    file: ACCESS,
    replace: '      write,\n',
    by: '      write: replica.write.bind(replica),\n',
    why: 'a write runs again after a move',
    subject: 'gateways',
  },
  {
    name: 'failure is passed to the gateway',
    file: RESUMABLE,
    replace: 'if (value instanceof Failure) this.holder.detach(value.reason);',
    by: '',
    why: 'an application sees the errors of an election',
    subject: 'gateways',
  },
  {
    name: 'message is admitted as a read',
    file: ADMISSION,
    replace: "data?.access === 'write')",
    by: "(data?.access === 'write' && !entry.isPubSub))",
    why: 'a message enters the log without a session',
    seenBy: FIRST_MESSAGES,
  },
];

const REPLAYS: readonly Mutant[] = [
  {
    name: 'kept read runs again',
    file: ROUTER,
    replace: 'writes > 0 || this.#resumption.isKept',
    by: 'writes > 0',
    why: 'the read sees a later write of its connection',
    seenBy: resumptionTest(
      'a read that followed a write into the log gets its kept reply, although the write is confirmed',
    ),
  },
  {
    name: 'kept SELECT runs again',
    file: ROUTER,
    replace: 'this.#resumption.isKept ? undefined : selectAtOnce',
    by: 'selectAtOnce',
    why: 'the kept replies no longer match the requests',
    seenBy: resumptionTest(
      'a SELECT that went through the log gets its kept reply, although its database exists by now',
    ),
  },
  {
    name: 'kept EXEC fails for its lost watches',
    file: ROUTER,
    replace: ' && !this.#resumption.isKept',
    by: '',
    why: 'a transaction that has run is reported as failed',
    seenBy: resumptionTest(
      'an EXEC that has run gets its kept reply, although the move has lost its watches',
    ),
  },
  {
    name: 'session id is drawn again',
    file: ROUTER,
    replace: 'this.#resumption.choice?.find((id) => SESSION_PATTERN.test(id))',
    by: 'undefined',
    why: 'the client gets the id of a session that was never opened',
    seenBy: resumptionTest('a PXKV.SESSION OPEN that is sent again returns the session that it has opened'),
  },
  {
    name: 'kept reply is not noted',
    file: RESPONDER,
    replace: 'this.#resumption.answered(request);',
    by: '',
    why: 'the client caches a value that has changed during the move',
    seenBy: resumptionTest(
      'a kept reply is followed by an invalidation, because its keys were not tracked since',
    ),
  },
  {
    name: 'connection closes during its replay',
    file: GATEWAY_CONNECTION,
    replace: '!this.hooks.resumption.isReplaying && !this.hasFinalRequest',
    by: '!this.hasFinalRequest',
    why: 'a job that was popped before the move is never delivered',
    seenBy: resumptionTest(
      'a gateway that stops during a move gets the replies to all requests that have run',
    ),
  },
];

const BLOCKING: readonly Mutant[] = [
  {
    name: 'resolved XREAD ids are ignored',
    file: ROUTER,
    replace: 'command.code, resolved)',
    by: 'command.code, args)',
    why: 'the client misses the entries that are added during a move',
    seenBy: resumptionTest('an XREAD that waits for new entries gets those that were added during its move'),
  },
  {
    name: 'leaving a pop drops earlier replies',
    file: RESPONDER,
    replace: 'if (!connection.isStillRead) return',
    by: 'return',
    why: 'the session ends before the gateway has the replies',
    seenBy: resumptionTest(
      'a client that has ended its input behind a pop still gets its earlier replies after a move',
    ),
  },
  {
    name: 'pop runs for a client that left during a move',
    file: GATEWAY_CONNECTION,
    replace: ' || (this.hasInputEnded && resumption.hasMoved && !resumption.isReplaying)',
    by: '',
    why: 'a job is taken for a closed socket',
    seenBy: resumptionTest('a pop takes no job if its client has left during the move'),
  },
];

const CLIENTS: readonly Mutant[] = [
  {
    name: 'killed connection may resume',
    file: GATEWAY_CONNECTION,
    replace: 'this.hooks.resumption.holder.endForKill(done);',
    by: 'done();',
    why: 'CLIENT KILL has no effect if its link fails',
    seenBy: resumptionTest(
      'a killed connection cannot resume, even if it had no session and its gateway missed the end',
    ),
  },
  {
    name: 'target of invalidations may move',
    file: GATEWAY_CONNECTION,
    replace: 'this.hooks.resumption.forbid();',
    by: '',
    why: 'a cache misses invalidations without noticing it',
    seenBy: resumptionTest('the target of redirected invalidations cannot move, because it would miss some'),
  },
  {
    name: 'password is not kept for a move',
    file: 'src/servers/resp/dispatch/connection-caller.ts',
    replace: 'if (this.client.isResumable) this.client.password = password;',
    by: '',
    why: 'an authenticated connection cannot resume',
    subject: 'gateways',
  },
  {
    name: 'outdated users judge a resumable client',
    file: ACCESS,
    replace: 'failure !== undefined && this.#connection.client.isResumable',
    by: 'false',
    why: 'an application is denied a permission that it has',
    seenBy: resumptionTest(
      'a replica without a quorum lets the gateway repeat a request that outdated users would deny',
    ),
  },
];

const GATEWAY_SLOTS: readonly Mutant[] = [
  {
    name: "gateway's choice of a shard is not checked",
    file: GATEWAY_CHECK,
    replace: 'this.#checkNew(fullName(entry, args), args, ownership)',
    by: 'args',
    why: 'FLUSHDB empties only one shard',
    seenBy: VISIT,
  },
  {
    name: 'redirection overtakes earlier replies',
    file: GATEWAY_CHECK,
    replace: ' || this.#progress.confirmedPosition < this.#redirection.after',
    by: '',
    why: 'another shard gets requests that have run here',
    seenBy: slotCheckTest('a redirection waits until the gateway has confirmed the earlier replies'),
  },
  {
    name: 'scan ends with its first shard',
    file: 'src/servers/gateway/sharding/scan-cursors.ts',
    replace: 'if (slots.last === ALL_SLOTS.last) return page;',
    by: 'return page;',
    why: 'the keys of the other shards are not listed',
    seenBy: slotCheckTest('a scan that has reached the end of a shard continues at the next one'),
  },
  {
    name: 'script of another shard is not fetched',
    file: GATEWAY_CHECK,
    replace: "if (this.#scripts.holds(command, own)) return 'later';",
    by: '',
    why: 'EVALSHA fails although the client has sent the script',
    seenBy: slotCheckTest('a script that only another shard has is fetched before it is called'),
  },
];

const DIRECT_SLOTS: readonly Mutant[] = [
  {
    name: 'target does not hold requests',
    file: OWNERSHIP_CHECK,
    replace: "if (typeof place === 'number') return this.#forSlotAtTarget(place, target);",
    by: "if (typeof place === 'number') return undefined;",
    why: 'a client that follows MOVED is refused by a standby',
  },
  {
    name: 'overtaken request is not redirected',
    file: OVERTAKEN,
    replace: 'if (outcome instanceof NotOwned) this',
    by: 'if (false) this',
    why: 'a client gets an error without the address of the owner',
  },
  {
    name: 'refused command for all keys is not repeated',
    file: DIRECT_CHECK,
    replace: 'this.mayResend = checked === args &&',
    by: 'this.mayResend = false &&',
    why: 'KEYS and FLUSHDB fail during a split',
  },
  {
    name: 'refused transaction over all keys is not repeated',
    file: 'src/servers/sharding/all-keys-requests.ts',
    replace: 'if (open) this.#transactionUsesAllKeys = true;',
    by: '',
    why: 'a transaction with FLUSHDB fails during a split',
  },
  {
    name: 'repeated request is overtaken',
    file: ROUTER,
    replace: 'request.token);\n    this.#awaitOutcome();',
    by: 'request.token);',
    why: 'FLUSHDB deletes a key that its connection wrote afterwards',
  },
  {
    name: 'redirected WATCH is forgotten',
    file: DIRECT_CHECK,
    replace: 'this.#parts.transaction.missWatch(args);',
    by: ';',
    why: 'a transaction runs unwatched after its range has returned',
  },
  {
    name: 'held pop runs for a direct client that has left',
    file: DISPATCHER,
    replace: " || this.#parts.wait.reason === 'slot'",
    by: '',
    why: 'a job is taken for a closed socket',
  },
  {
    name: 'pop behind a held request outlives its client',
    file: DISPATCHER,
    replace: 'this.hasLeftWhileHeld ||= isHeld;',
    by: '',
    why: 'a job is taken for a closed socket',
    seenBy: redirectionTest('a pop behind a held request does not run if its client has left'),
  },
  {
    name: 'PXKV.ONCE has no hash slot',
    file: OWNERSHIP_CHECK,
    replace: 'if (inner !== undefined) return this.check(...inner, arrivedMs);',
    by: '',
    why: 'the request is not held or redirected like the command inside it',
    seenBy: redirectionTest('PXKV.ONCE is redirected like the command inside it, without entering the log'),
  },
  {
    name: 'subscriber stays after its channel has moved',
    file: 'src/servers/sharding/displaced-clients.ts',
    replace: 'if (hasShrunk) leaveRange(connection, to.slots, server);',
    by: '',
    why: 'the subscriber misses all further messages without noticing it',
    seenBy: redirectionTest(
      'a subscriber loses only the shard channels that move, after their last messages',
    ),
  },
];

export const REQUEST_PATH_MUTANTS: readonly Mutant[] = [
  ...POSITIONS,
  ...SESSIONS,
  ...REPLAYS,
  ...BLOCKING,
  ...CLIENTS,
  ...GATEWAY_SLOTS,
  ...DIRECT_SLOTS,
].map((mutant) => ({ subject: 'shards', ...mutant, name: `path: ${mutant.name}` }));
