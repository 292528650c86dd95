/**
 * Whatever is stored and whatever the arguments are, each reply is well-formed and no command throws.
 * `PAXOSKV_TEST_RUNS=200 npm test -- hostile-values` tries more seeds; `PAXOSKV_TEST_SEED` is the first one.
 */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { runHttpServer } from '../../http/testing/running-server.ts';
import { encodeAsUser } from '../../../kv/wrappers/as-user-command.ts';
import { fitsArity } from '../../../kv/declaration/command.ts';
import { commandByName, knownCommand } from '../../../kv/execution/registry.ts';
import { FUNCTION_SUBCOMMANDS } from '../../../kv/commands/scripting/functions.ts';
import { SCRIPT_SUBCOMMANDS } from '../../../kv/commands/scripting/scripts.ts';
import { INTERNAL } from '../../../kv/wrappers/internal-codes.ts';
import { encodeTransaction, type QueuedCommand } from '../../../kv/wrappers/multi-exec.ts';
import { Double, type Reply } from '../../../../lib/redis/reply.ts';
import { encodeOnce } from '../../../kv/wrappers/session-command.ts';
import { Store } from '../../../kv/store.ts';
import { VERSION } from '../../../paxos/cluster-version.ts';
import { StoreReplica } from '../../../replica/testing/store-replica.ts';
import { restored, snapshotOf } from '../../../storage/snapshot/format/testing/store-snapshots.ts';
import { SEED } from '../../../../lib/testing/seed.ts';
import { THOROUGH } from '../../../../lib/testing/thorough.ts';
import { COMMAND_TABLE } from '../commands/command-table.ts';
import { encodeReply } from '../wire/encoder.ts';
import { HostileRequests, USAGES, type Words } from '../testing/hostile-requests.ts';
import { RawClient, request } from '../testing/raw-client.ts';
import { runServer } from '../testing/running-server.ts';
import { splitReplies } from '../testing/strict-resp.ts';
import { COMMANDS } from '../../../kv/commands/client-commands.ts';

const SEEDS = Array.from(
  { length: Number(process.env['PAXOSKV_TEST_RUNS'] ?? (THOROUGH ? 2 : 1)) },
  (_, run) => SEED + run,
);
const ROUNDS = 5;
const SESSION = '0123456789abcdef';
const CONTAINERS: Readonly<Record<string, Readonly<Record<string, { code: number }>>>> = {
  function: FUNCTION_SUBCOMMANDS,
  script: SCRIPT_SUBCOMMANDS,
};

/** Undefined for a command that the connection answers. */
function logged([name = '', ...args]: Words): QueuedCommand | undefined {
  const lower = name.toLowerCase();
  const subcommands = new Map(Object.entries(CONTAINERS[lower] ?? {}));
  const command = commandByName(name.toUpperCase()) ?? subcommands.get(args[0]?.toLowerCase() ?? '');
  return command === undefined ? undefined : { code: command.code, args };
}

const STORE_USAGES = USAGES.filter(({ name }) => logged(name) !== undefined);

function shown(words: Words): string {
  return JSON.stringify(words.slice(0, 20).map((word) => word.slice(0, 200)));
}

/**
 * The encoder has nothing to repair in such a reply, so scripts and HTTP see the same numbers as RESP
 * clients.
 */
function assertExactIntegers(value: unknown): void {
  if (typeof value === 'number') assert.ok(Number.isSafeInteger(value), `${value} is not an exact integer`);
  else if (typeof value === 'bigint') assert.equal(BigInt.asIntN(64, value), value);
  else if (typeof value === 'object' && value !== null && !(value instanceof Double)) {
    for (const part of Object.values(value)) assertExactIntegers(part);
  }
}

/** Applies requests to a store, and parses each reply in both protocols. */
class CheckedStore {
  readonly store: Store;
  readonly #seed: number;
  #nowMs = 1_800_000_000_000;
  #sequence = 0;

  constructor(seed: number, store: Store) {
    this.#seed = seed;
    this.store = store;
    this.#execute({ code: INTERNAL.openSession, args: [SESSION] });
    this.#execute({
      code: INTERNAL.setUser,
      args: ['SETUSER', 'limited', 'on', 'nopass', '+@all', '~[a-z]*'],
    });
  }

  plainly(words: Words): Reply {
    return this.#check(words, (command) => command);
  }

  inTransaction(words: Words): Reply {
    return this.#check(words, (command) => ({
      code: INTERNAL.exec,
      args: encodeTransaction([], 0, [command]),
    }));
  }

  /** The rules of this user make the store look for the keys among the arguments. */
  asUser(words: Words): Reply {
    return this.#check(words, ({ code, args }) => ({
      code: knownCommand(code).access === 'read' ? INTERNAL.readAsUser : INTERNAL.asUser,
      args: encodeAsUser({ user: 'limited', proof: '' }, code, args),
    }));
  }

  /** Lets a blocking command wait, and retries it together with the earlier ones that still wait. */
  waiting(words: Words): void {
    const command = logged(words) as QueuedCommand;
    const target = knownCommand(command.code);
    if (!fitsArity(target.arity, command.args.length) || target.blockingWrite?.(command.args) === undefined)
      return;
    this.#sequence += 1;
    const begin = ['process', String(this.#sequence), '0', String(command.code), ...command.args];
    this.#check(words, () => ({ code: INTERNAL.beginWait, args: begin }));
    for (const { process, number } of Array.from(this.store.state.waits.all())) {
      this.#check(words, () => ({ code: INTERNAL.takeForWait, args: [process, number] }));
    }
  }

  fromScript(words: Words, protocol: number): Reply {
    return this.plainly([
      'EVAL',
      `redis.setresp(${protocol}) return redis.pcall(unpack(ARGV))`,
      '0',
      ...words,
    ]);
  }

  /** The second reply is the one that the session has kept. */
  inSession(words: Words): Reply {
    this.#sequence += 1;
    const wrap = ({ code, args }: QueuedCommand): QueuedCommand => ({
      code: INTERNAL.once,
      args: encodeOnce({ session: SESSION, sequence: this.#sequence }, 'fingerprint', code, args),
    });
    this.#check(words, wrap);
    return this.#check(words, wrap);
  }

  pass(durationMs: number): void {
    this.#nowMs += durationMs;
    this.store.state.timeMs = this.#nowMs;
    this.store.expiry.expireDue(this.#nowMs, 1000);
  }

  /** A snapshot has each key as it is. */
  checkSnapshot(): void {
    const copy = restored(snapshotOf(this.store));
    copy.nowMs = this.#nowMs;
    copy.store.state.agreedVersion = this.store.state.agreedVersion;
    for (const key of this.plainly(['KEYS', '*']) as string[]) {
      assert.deepEqual(copy.words('DUMP', key), this.plainly(['DUMP', key]), `seed ${this.#seed}: ${key}`);
    }
  }

  #check(words: Words, wrap: (command: QueuedCommand) => QueuedCommand): Reply {
    const command = logged(words);
    if (command === undefined) return null;
    try {
      const reply = this.#execute(wrap(command));
      for (const protocol of [2, 3] as const) {
        assert.equal(splitReplies(encodeReply(reply, protocol), protocol).length, 1);
      }
      if (this.store.state.agreedVersion >= 4) assertExactIntegers(reply);
      return reply;
    } catch (error) {
      throw new Error(`seed ${this.#seed}: ${shown(words)}`, { cause: error });
    }
  }

  #execute({ code, args }: QueuedCommand): Reply {
    this.store.state.timeMs = this.#nowMs;
    // Each command is a batch of its own, with a full budget for scripts.
    this.store.executor.beginBatch(1, 0);
    const reply = this.store.executor.execute(code, args, { nowMs: this.#nowMs, random: 0.7 });
    this.store.effects.release();
    return reply;
  }
}

test('the requests cover every command in the table', () => {
  assert.deepEqual(new Set(USAGES.map(({ name }) => name[0])), new Set(COMMAND_TABLE.keys()));
  const covered = new Set(STORE_USAGES.map(({ name }) => logged(name)?.code));
  assert.deepEqual(
    COMMANDS.filter(({ code }) => !covered.has(code)),
    [],
  );
});

for (const version of THOROUGH ? [3, VERSION] : [VERSION]) {
  test(`under version ${version}, commands give well-formed replies alone, in transactions, sessions and scripts`, () => {
    for (const seed of SEEDS) {
      const random = new HostileRequests(seed * 10 + version);
      const checked = new CheckedStore(seed, new Store());
      checked.store.state.agreedVersion = version;
      const usages = STORE_USAGES.filter(({ name }) => {
        const command = COMMAND_TABLE.get(name[0] ?? '')?.data;
        return command === undefined || checked.store.rules.supports(command);
      });
      for (const [index, usage] of usages.entries()) {
        if (index % 3 === 0) for (const words of random.contents()) checked.plainly(words);
        const related = usages.filter(({ group }) => group === usage.group);
        for (let round = 0; round < ROUNDS; round += 1) {
          checked.plainly(random.request(usage));
          checked.inTransaction(random.request(usage));
          checked.inSession(random.request(usage));
          checked.asUser(random.request(usage));
          checked.waiting(random.request(usage));
          checked.fromScript(random.request(usage), 2 + random.below(2));
          checked.plainly(random.request(random.pick(related)));
          checked.pass(random.below(3));
        }
        if (index % 3 === 2) checked.checkSnapshot();
      }
    }
  });
}

test('the libraries of Lua take extreme arguments', () => {
  for (const seed of SEEDS) {
    const random = new HostileRequests(seed);
    const checked = new CheckedStore(seed, new Store());
    for (let round = 0; round < 40; round += 1) checked.plainly(random.libraryCalls());
  }
});

/** After these, a connection closes, stays silent or changes its protocol. */
const DISRUPTIVE = /^(?:quit|reset|hello|client (?:kill|pause|reply))$/;
const END = 'the end of the replies';
const ENDS = /\r\nthe end of the replies\r\n$/;

async function exchange(port: number, protocol: 2 | 3, requests: readonly Words[]): Promise<string> {
  const client = await RawClient.open(port);
  const all = [['HELLO', String(protocol)], ...requests, ['RESET'], ['ECHO', END]];
  client.send(all.map((words) => request(...words)).join(''));
  const text = await client.expectMatch(ENDS);
  client.close();
  return text;
}

async function servedOverResp(t: TestContext, seed: number): Promise<void> {
  const random = new HostileRequests(seed);
  const { port } = await runServer(t, new StoreReplica());
  // With these listeners, each write also produces notifications, invalidations and lines for MONITOR.
  const listener = await RawClient.open(port);
  listener.send(
    'HELLO 3\r\nCONFIG SET notify-keyspace-events KEA\r\nCLIENT TRACKING ON BCAST\r\nPSUBSCRIBE *\r\nMONITOR\r\n',
  );
  await listener.expectMatch(/psubscribe[^]*\+OK\r\n/);
  for (const [index, usage] of USAGES.entries()) {
    if (DISRUPTIVE.test(usage.name.join(' '))) continue;
    const protocol = random.pick([2, 3] as const);
    const own = Array.from({ length: 6 }, () => random.request(usage));
    const queued = [['MULTI'], ...own.splice(3), ['EXEC']];
    const text = await exchange(port, protocol, [
      ...(index % 8 === 0 ? random.contents() : []),
      ...own,
      ...queued,
    ]);
    assert.doesNotThrow(() => splitReplies(text, protocol), `seed ${seed}: ${own.map(shown).join(' ')}`);
  }
  listener.send(request('RESET') + request('ECHO', END));
  const heard = splitReplies(await listener.expectMatch(ENDS), 3);
  for (const kind of ['pmessage', 'invalidate', '"FLUSHALL"']) {
    assert.ok(
      heard.some((reply) => reply.includes(kind)),
      kind,
    );
  }
}

test('a connection gets well-formed replies to every command', async (t) => {
  for (const seed of SEEDS.slice(0, Math.ceil(SEEDS.length / 4))) await servedOverResp(t, seed);
});

test('HTTP returns keys with extreme contents as JSON, with no null in place of a number', async (t) => {
  const { replica, url } = await runHttpServer(t);
  for (const seed of SEEDS) {
    const random = new HostileRequests(seed);
    const checked = new CheckedStore(seed, replica.store);
    for (let round = 0; round < 5; round += 1) {
      for (const words of random.contents()) checked.plainly(words);
      const keys = ['hash', 'list', 'set', 'zset', 'stream', 'json'].filter(
        (key) => checked.plainly(['EXISTS', key]) === 1,
      );
      const paths = ['/v1/kv?prefix=', ...keys.map((key) => `/v1/kv/${key}?elements=true`)];
      for (const path of paths) {
        const response = await fetch(url(path));
        const body = new TextDecoder('utf-8', { fatal: true }).decode(await response.arrayBuffer());
        assert.equal(response.status, 200, `seed ${seed}: ${path}: ${body}`);
        JSON.parse(body, (field, value: unknown) => {
          assert.notEqual(value, null, `seed ${seed}: ${path}: ${field}`);
          return value;
        });
      }
    }
  }
});
