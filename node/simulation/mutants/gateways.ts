/** Mutants of the gateway, of its links, and of resumable connections and their sessions. */
import type { Mutant } from './mutant.ts';

const CORE: readonly Mutant[] = [
  {
    name: 'incomplete output kept across a move',
    file: 'gateway/core/connection-buffers.ts',
    replace: 'this.output.rewind();',
    by: '',
    why: 'the application gets the beginning of a reply twice',
  },
  {
    name: 'input of an open transaction dropped',
    file: 'gateway/core/connection.ts',
    replace: 'input.forget(checkpoint.replayFrom);',
    by: 'input.forget(checkpoint.answered);',
    why: 'a connection cannot move between MULTI and EXEC',
  },
  {
    name: 'resumption without the state',
    file: 'gateway/core/resumable-stream.ts',
    replace: 'owner, this.state.text, start',
    by: "owner, '', start",
    why: 'the connection gets a new session, in which its unanswered writes run again',
  },
  {
    name: 'renewal omits open connections',
    file: 'gateway/core/gateway.ts',
    replace: 'last[1] = number;',
    by: 'continue;',
    why: 'the sessions of open connections end',
  },
];

const GIVING_UP: readonly Mutant[] = [
  {
    name: 'held requests run for a client that has left',
    file: 'gateway/core/departure.ts',
    replace: "isOutage || this.hasTimedOut ? 'unsent' : 'pops'",
    by: "this.hasTimedOut ? 'unsent' : 'pops'",
    why: 'a write runs beside the retry of its client',
  },
  {
    name: 'held pop runs for a client that has left',
    file: 'gateway/core/ended-input.ts',
    replace: "if (isPop || (!wasSent && forbidden === 'unsent'))",
    by: "if (!wasSent && forbidden === 'unsent')",
    why: 'a job is taken for a closed socket',
    // Only one seed in several hundred detects it.
    seenBy: {
      file: 'gateway/core/ended-input.test.ts',
      name: 'a client that sends and closes during an election has its requests run, up to the first pop',
    },
  },
  {
    name: 'request refused although it was sent',
    file: 'gateway/core/ended-input.ts',
    replace: 'const wasSent = end <= input.sentEnd;',
    by: 'const wasSent = start < answered;',
    why: 'a write that has run is reported as not executed',
  },
];

const RETRIES: readonly Mutant[] = [
  {
    name: 'retry does not wait for its first attempt',
    file: 'gateway/core/retries/retry-screen.ts',
    replace: "if (!earlier.isDecided) return 'wait';",
    by: "if (!earlier.isDecided) return 'run';",
    why: 'a write runs twice, and its client is told of one execution',
  },
  {
    name: 'retry refused although its write has not run',
    file: 'gateway/core/retries/retry-guard.ts',
    replace: 'writtenEnd : sentEnd',
    by: 'writtenEnd : Infinity',
    why: 'every timeout during an outage becomes an error',
  },
  {
    name: 'abandoned refusal forgotten',
    file: 'gateway/core/retries/write-finder.ts',
    replace: 'words[2]?.length === DIGEST_LENGTH',
    by: 'words[2]?.length === 0',
    why: 'the second retry of a write runs it again',
  },
];

const IDLE_CONNECTIONS: readonly Mutant[] = [
  {
    name: 'session of a waiting connection not attached',
    file: 'gateway/core/connection.ts',
    replace: ' && this.#buffers.input.sentEnd <= answered',
    by: '',
    why: 'a repeated read sees a later write, and kept replies are dropped',
  },
  {
    name: 'replies of idle connections stay kept',
    file: 'gateway/core/gateway.ts',
    replace: 'link.socket.frames.answers(answers);',
    by: 'void answers;',
    why: 'idle connections use up the room for the replies of their gateway',
  },
  {
    name: 'full replica preferred',
    file: 'gateway/core/replicas.ts',
    replace: 'return lastStatus?.isNearlyFull !== true;',
    by: 'return lastStatus !== undefined;',
    why: 'the leader refuses new gateways and direct clients, while its followers are empty',
  },
];

const CHOICE_TESTS = 'gateway/core/nearest-replica.test.ts';

const NEAREST_REPLICA: readonly Mutant[] = [
  {
    name: 'nearest replica never preferred',
    file: 'gateway/core/replicas.ts',
    replace: 'nearest ?? this.#leader ??',
    by: 'this.#leader ?? nearest ??',
    why: 'each request crosses between zones twice',
  },
  {
    name: 'return to a follower without a wait',
    file: 'gateway/core/choice/nearest-replica.ts',
    replace: 'this.#departures += 1;',
    by: '',
    why: 'connections move back and forth while a follower keeps failing',
  },
  {
    name: 'lagging follower kept',
    file: 'gateway/core/choice/nearest-replica.ts',
    replace: 'lag.lagMs > LAG_MS_MAX',
    by: 'lag.lagMs < 0',
    why: 'every request waits for a replica that is behind',
    // The simulations do not check the time of a request.
    seenBy: {
      file: CHOICE_TESTS,
      name: 'a follower that lags is left, and the wait for it doubles each time',
    },
  },
];

const LINEAGES: readonly Mutant[] = [
  {
    name: 'first answer decides the lineage',
    file: 'gateway/core/cluster-identity.ts',
    replace: '? !isEarly :',
    by: '? true :',
    why: 'a starting gateway may use an empty cluster',
  },
  {
    name: 'rival lineages ignored',
    file: 'gateway/core/cluster-identity.ts',
    replace: 'if (one.lineage !== other.lineage) return true;',
    by: 'if (one.lineage !== other.lineage) return false;',
    why: 'a gateway that has waited for two lineages takes either',
  },
  {
    name: 'stranger replaces the cluster in an outage',
    file: 'gateway/core/cluster-identity.ts',
    replace: ' && !this.#foreign.has(status.cluster)',
    by: '',
    why: 'after a loss of the quorum, applications write to an empty cluster',
  },
];

const SERVER: readonly Mutant[] = [
  {
    name: 'lost link ends its sessions',
    file: 'src/servers/gateway/link/gateway-link.ts',
    replace: "stream.close('link-lost')",
    by: "stream.close('closed')",
    why: 'connections close although they could resume',
  },
  {
    name: 'session ends before the last confirmation',
    file: 'src/servers/gateway/link/link-stream.ts',
    replace: 'this.#endReason !== undefined && this.isDelivered()',
    by: 'this.#endReason !== undefined && output.isEmpty',
    why: 'the last replies of a connection are lost with its link',
  },
  {
    name: 'write overtakes an unconfirmed read',
    file: 'src/servers/gateway/resumable/resumable-connection.ts',
    replace: 'if (!isHarmless) this.#barrier = position;',
    by: '',
    why: 'the read cannot be repeated, because it would see the write',
  },
  {
    name: 'reads count as harmless to repeat',
    file: 'src/servers/gateway/resumable/resumable-connection.ts',
    replace: "request.route === 'server' && HARMLESS_COMMANDS",
    by: "request.route !== 'server' || HARMLESS_COMMANDS",
    why: 'in GET k; DEL k, the repeated GET returns nil',
  },
  {
    name: 'write before the session is confirmed',
    file: 'src/servers/gateway/resumable/checkpoint-writer.ts',
    replace: 'return this.#stream.confirmed >= this.#announcement;',
    by: 'return true;',
    why: 'a resumption opens another session, and the write runs twice',
    // Few seeds confirm an earlier checkpoint and then lose the one that names the session.
    seenBy: {
      file: 'simulation/gateway/resumption.test.ts',
      name: 'the first write of a connection runs once, although the gateway has missed its session',
    },
  },
  {
    name: 'lost WATCH forgotten',
    file: 'src/servers/gateway/resumable/connection-state.ts',
    replace: 'if (!state.isWatching) return;',
    by: 'return;',
    why: 'a transaction runs although its watched key has changed',
  },
  {
    name: 'unanswered pop reported as written',
    file: 'gateway/core/connection.ts',
    replace: 'written: answered,',
    by: 'written: input.sentEnd,',
    why: 'the job of a worker that has given up is lost',
  },
  {
    name: 'revisions of WATCH not carried',
    file: 'src/servers/gateway/resumable/connection-state.ts',
    replace: 'watches: saved?.length === 0 ? undefined : saved,',
    by: 'watches: undefined,',
    why: 'a failover aborts a transaction whose watched key has not changed',
  },
];

const SESSIONS: readonly Mutant[] = [
  {
    name: 'requests of a session not chained',
    file: 'src/kv/execution/session-request.ts',
    replace: 'if (session.executed === tag.previous) return session;',
    by: 'if (session.executed < tag.position) return session;',
    why: 'a write overtakes an earlier one that was lost or had no room for its reply',
  },
  {
    name: 'old replica not fenced',
    file: 'src/kv/commands/internal/gateways.ts',
    replace: 'return attach(store, session, Number(attempt), gateways.nextNumber());',
    by: 'return session.handle;',
    why: 'the old replica executes requests of a connection that has moved',
    // The chain of positions also rejects the second copy of a request, which hides most effects of this bug.
    seenBy: {
      file: 'simulation/cluster/resumable-sessions.test.ts',
      name: 'a paused replica that wakes up takes nothing for a connection that has moved, which keeps its turn',
    },
  },
  {
    name: 'reply freed before its confirmation',
    file: 'src/kv/execution/session-request.ts',
    replace: 'gateways.confirm(session, tag.confirmed);',
    by: 'gateways.confirm(session, tag.previous);',
    why: 'a resumed pipeline finds only its last reply',
  },
  {
    name: 'write without room not rolled back',
    file: 'src/kv/execution/session-request.ts',
    replace: 'units.rollBack();',
    by: 'units.commit();',
    why: 'the write runs again when there is room for its reply',
  },
  {
    name: 'sessions not restored from a snapshot',
    file: 'src/kv/store-restorer.ts',
    replace: 'this.#gateways.restore(item);',
    by: 'void item;',
    why: 'a replica that starts from a snapshot skips writes that the others execute',
  },
  {
    name: 'sessions never expire',
    file: 'src/replica/resumable/gateway-expiry.ts',
    replace: 'silentMs >= gateway.timeoutMs + GATEWAY_GRACE_MS',
    by: 'false',
    why: 'dead gateways use up the memory for sessions',
  },
];

const SUBSCRIPTIONS: readonly Mutant[] = [
  {
    name: 'topics kept after UNSUBSCRIBE',
    file: 'gateway/core/kept-topics.ts',
    replace: 'set.apply(change);',
    by: 'if (change[2]) set.apply(change);',
    why: 'the gateway has other subscriptions than its client, which then cannot be resumed',
  },
  {
    name: 'topics fetched only once',
    file: 'src/servers/gateway/resumable/subscription-restorer.ts',
    replace: 'if (topics.length < missing)',
    by: 'if (false)',
    why: 'a subscriber that moves keeps only the subscriptions of the first frame',
  },
  {
    name: 'repeated SUBSCRIBE begins at the present position',
    file: 'src/pubsub/resumable-subscriber.ts',
    replace: 'if (!keepsPosition && !this.#isHeld)',
    by: 'if (!keepsPosition)',
    why: 'a subscriber misses the messages that were published while it moved',
  },
];

export const GATEWAY_MUTANTS: readonly Mutant[] = [
  ...CORE,
  ...GIVING_UP,
  ...RETRIES,
  ...IDLE_CONNECTIONS,
  ...NEAREST_REPLICA,
  ...LINEAGES,
  ...SERVER,
  ...SESSIONS,
  ...SUBSCRIPTIONS,
].map(withGateways);

function withGateways(mutant: Mutant): Mutant {
  return { ...mutant, name: `gateway: ${mutant.name}`, subject: 'gateways' };
}
