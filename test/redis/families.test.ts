/**
 * Sends random commands for each data type to a store and to a real Redis, if one is installed. The replies
 * must match byte for byte in both protocol versions.
 */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { describe, it } from 'node:test';
import * as fc from '../../node/lib/testing/fast-check.ts';
import { RespConnection } from '../testing/resp-connection.ts';
import { commandByName } from '../../node/src/kv/execution/registry.ts';
import { Store } from '../../node/src/kv/store.ts';
import type { Protocol } from '../../node/src/servers/resp/wire/client-reply.ts';
import { encodeReply } from '../../node/src/servers/resp/wire/encoder.ts';
import { keyArbitrary, one, type Words, words } from '../testing/families/family.ts';
import { FAMILIES } from '../testing/families/all-families.ts';
import { REDIS, startRedis } from '../../node/src/servers/resp/testing/redis-server.ts';

const RUNS = { numRuns: Number(process.env['PAXOSKV_TEST_RUNS'] ?? 150) };

/** Commands that are mixed into every family: they create other types, and delete, copy or rename keys. */
const GENERAL: fc.Arbitrary<Words> = fc.oneof(
  words('SET', keyArbitrary, 'text'),
  words('GET', keyArbitrary),
  words(one('DEL', 'TYPE', 'EXISTS'), keyArbitrary),
  words(one('RENAME', 'COPY'), keyArbitrary, keyArbitrary),
);

/** A store that replies as a server would, without the log. */
class StoreUnderTest {
  readonly #store = new Store();

  ask([name = '', ...args]: Words, protocol: Protocol): string {
    const command = commandByName(name.toUpperCase());
    assert(command !== undefined, `there is no command ${name}`);
    const reply = this.#store.executor.execute(command.code, args, { nowMs: Date.now(), random: 0.5 });
    return encodeReply(reply, protocol);
  }
}

/** Sorts the elements of a reply. In maps and pairs, each field stays next to its value. */
function sorted(reply: string): string {
  return reply.split('\r\n').toSorted().join('\r\n');
}

describe('types of values', { skip: existsSync(REDIS) ? false : `${REDIS} is not installed` }, () => {
  for (const [title, family] of Object.entries(FAMILIES)) {
    it(`answers random commands about ${title} as a real Redis does`, async (context) => {
      const connection = await RespConnection.open(await startRedis(context));
      context.after(() => connection.close());
      const requests = fc.array(
        fc.oneof({ arbitrary: family.requests, weight: 9 }, { arbitrary: GENERAL, weight: 1 }),
        {
          minLength: 1,
          maxLength: 80,
          // By default, fast-check generates mostly short arrays, whatever their maximum length.
          size: 'max',
        },
      );
      let protocol: Protocol = 2;
      await fc.assert(
        fc.property(requests, async (drawn) => {
          const all = family.prepare?.(drawn) ?? drawn;
          protocol = protocol === 2 ? 3 : 2;
          const [, , ...theirs] = await connection.pipeline([
            ['HELLO', String(protocol)],
            ['FLUSHALL'],
            ...all,
          ]);
          const store = new StoreUnderTest();
          for (const [index, each] of all.entries()) {
            const ours = store.ask(each, protocol);
            const redis = theirs[index] ?? '';
            const isUnordered = family.unordered.includes(each[0]?.toUpperCase() ?? '');
            if (ours === redis || (isUnordered && sorted(ours) === sorted(redis))) continue;
            if (family.difference?.(each, ours, redis) !== undefined) continue;
            assert.equal(ours, redis, JSON.stringify(all.slice(0, index + 1)));
          }
        }),
        RUNS,
      );
    });
  }
});
