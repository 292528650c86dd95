import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '../../../lib/testing/fast-check.ts';
import type { WaitPlan } from '../keyspace/wait-plan.ts';
import { Caller } from '../testing/caller.ts';
import { queued } from '../testing/commands.arbitrary.ts';
import { INTERNAL } from '../wrappers/internal-codes.ts';
import { type Wait, WAITING, Waits } from './waits.ts';

type Client = Omit<Wait, 'arrival'>;

/** The simple twin of `Waits.offer`, which visits every client. Returns the offers and the claims. */
function visitAll({ store }: Caller, clients: readonly Client[], key: string): [string[], string[]] {
  const keyspace = store.databases.keyspaceOf(0);
  const queue = clients.filter(({ plan }) => plan.keys.includes(key)).toSorted((a, b) => a.ticket - b.ticket);
  const offers: string[] = [];
  const unoffered = new Map<string | undefined, number>();
  for (const client of queue) {
    const { plan } = client;
    const group = plan.type === 'stream' ? plan.end : undefined;
    if (client.offeredAt !== undefined || (group === undefined && plan.type !== keyspace.find(key)?.type))
      continue;
    const offered = queue
      .filter((other) => other.offeredAt === key && (group === undefined || other.plan.end === group))
      .reduce((sum, other) => sum + other.plan.count, 0);
    const left = unoffered.get(group) ?? plan.length(keyspace, key) - offered;
    unoffered.set(group, left - plan.count);
    if (left <= 0) continue;
    client.offeredAt = key;
    offers.push(`${client.number} ${key}`);
  }
  const claims: string[] = [];
  const told = new Set<string>();
  for (const { plan, process, number, offeredAt } of queue) {
    if (plan.type !== 'stream' || plan.claim === undefined || offeredAt !== undefined) continue;
    const kind = `${process} ${plan.claim.idleMsMin} ${plan.end}`;
    if (!told.has(kind) && Number.isFinite(plan.claim.dueAtMs(keyspace, key))) claims.push(number);
    told.add(kind);
  }
  return [offers, claims];
}

const key = fc.constantFrom('a', 'b');
const keys = fc.array(key, { minLength: 1, maxLength: 2 });
const group = fc.constantFrom('g', 'h');
const count = fc.integer({ min: 1, max: 3 });

const request = fc.oneof(
  keys.map((names) => `BLPOP ${names.join(' ')} 0`),
  fc.tuple(key, count).map(([name, most]) => `BLMPOP 0 1 ${name} RIGHT COUNT ${most}`),
  keys.map((names) => `BZPOPMIN ${names.join(' ')} 0`),
  {
    weight: 3,
    arbitrary: fc
      .tuple(group, count, fc.constantFrom('', ' CLAIM 10', ' CLAIM 20'), keys)
      .map(
        ([name, most, claim, names]) =>
          `XREADGROUP GROUP ${name} c COUNT ${most} BLOCK 0${claim} STREAMS ${names.join(' ')}${' >'.repeat(names.length)}`,
      ),
  },
);

const write = fc.constantFrom(
  'DEL $',
  'RPUSH $ 1 2',
  'ZADD $ 1 x 2 y',
  'XADD $ * f v;XADD $ * f v',
  'XGROUP CREATE $ g 0 MKSTREAM;XGROUP CREATE $ h 0',
  'XADD $ * f v;XGROUP CREATE $ g 0;XREADGROUP GROUP g c STREAMS $ >',
);

const step = fc.oneof(
  { weight: 3, arbitrary: fc.record({ request, process: fc.constantFrom('p', 'q'), ticket: fc.nat(9) }) },
  fc.record({ write, key }),
  fc.record({ action: fc.constantFrom('end' as const, 'withdraw' as const), index: fc.nat() }),
);

test('offers and claims go to the same clients, in the same order, as if all clients were visited', async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 80, size: 'max' }), (steps) => {
      const caller = new Caller();
      const waits = new Waits();
      const clients: Client[] = [];
      const offers: string[] = [];
      const claims: string[] = [];
      waits.listener = {
        began: () => undefined,
        ended: () => undefined,
        offered: ({ number, offeredAt }) => offers.push(`${number} ${offeredAt}`),
        due: ({ number }) => claims.push(number),
      };
      for (const [at, next] of steps.entries()) {
        let changed: readonly string[] = [];
        if ('request' in next) {
          const { code, args } = queued(next.request.split(' '));
          const plan = caller.store.commands.planWait(code, args) as WaitPlan;
          const { process, ticket } = next;
          const client = { process, number: String(at), ticket, code, args, plan, offeredAt: undefined };
          clients.push(client);
          waits.add(client);
        } else if ('write' in next) {
          for (const line of next.write.split(';')) caller.call(line.replaceAll('$', next.key));
          waits.noteChange(0, next.key);
          changed = [next.key];
        } else if (clients.length > 0) {
          const client = clients[next.index % clients.length] as Client;
          waits[next.action](waits.get(client.process, client.number) as Wait);
          client.offeredAt = undefined;
          if (next.action === 'end') clients.splice(clients.indexOf(client), 1);
          changed = client.plan.keys;
        }
        waits.offer(caller.store.databases);
        const expected = Array.from(new Set(changed), (name) => visitAll(caller, clients, name));
        assert.deepEqual(
          [offers.splice(0), claims.splice(0).toSorted()],
          [expected.flatMap(([made]) => made), expected.flatMap(([, told]) => told).toSorted()],
        );
      }
    }),
    { numRuns: 300 },
  );
});

/** Returns how many of the blocked clients the store looks at while one job is added, taken and awaited again. */
function visitedForJob(idleCount: number, waiting: string, adding: string): number {
  const caller = new Caller();
  const { executor, state } = caller.store;
  const { code, args } = queued(waiting.split(' '));
  const begin = (number: number): void =>
    assert.equal(
      executor.execute(INTERNAL.beginWait, ['p', String(number), '0', String(code), ...args], caller),
      WAITING,
    );
  caller.call('XGROUP CREATE s g $ MKSTREAM');
  for (let number = 0; number < idleCount; number += 1) begin(number);
  const visited = new Set<Wait>();
  for (const wait of state.waits.all()) {
    const { plan } = wait;
    Object.defineProperty(wait, 'plan', { get: () => visited.add(wait) && plan });
  }
  caller.call(adding);
  assert.notEqual(executor.execute(INTERNAL.takeForWait, ['p', '0'], caller), WAITING);
  begin(idleCount);
  return visited.size;
}

for (const [waiting, adding] of [
  ['XREADGROUP GROUP g c COUNT 1 BLOCK 0 STREAMS s >', 'XADD s * job 1'],
  ['XREADGROUP GROUP g c COUNT 1 BLOCK 0 CLAIM 60000 STREAMS s >', 'XADD s * job 1'],
  ['BRPOP q 0', 'LPUSH q job'],
  ['BZPOPMIN q 0', 'ZADD q 1 job'],
] as const)
  test(`a job visits few of 4,096 clients that are blocked in ${waiting}`, () => {
    // A binary search visits twelve.
    const visited = visitedForJob(4096, waiting, adding);
    assert.ok(visited < 60, `it visits ${visited}`);
  });
