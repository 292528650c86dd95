/** Random ACL rules allow the same requests as in a real Redis. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { test } from 'node:test';
import { StoreReplica } from '../../node/src/replica/testing/store-replica.ts';
import { RawClient } from '../../node/src/servers/resp/testing/raw-client.ts';
import { REDIS, startRedis } from '../../node/src/servers/resp/testing/redis-server.ts';
import { runServer } from '../../node/src/servers/resp/testing/running-server.ts';
import * as fc from '../../node/lib/testing/fast-check.ts';

const RULES =
  `+@all -@all +@read -@write +@list -@dangerous +@pubsub -@slow +get -SET +client -client|kill +client|id +select|0
  ~a* ~b %R~* %W~b %r~? %RW~[ab] allkeys resetkeys &a* &b allchannels resetchannels +nothing %X~a`.split(
    /\s+/,
  );

const REQUESTS =
  `GET a, SET b 1, SET b 1 GET, STRLEN b, MSET a 1 c 2, COPY a b, LMOVE a b LEFT LEFT, BLPOP a b 0, SORT a STORE b,
  ZUNIONSTORE b 2 a c, GEORADIUS a 0 0 1 m STORE b, XREAD STREAMS a c 0 0, XINFO STREAM b, EVAL x 1 b, WATCH c, FLUSHALL, CLIENT ID,
  CLIENT KILL x, SELECT 0, SELECT 1, PUBLISH ab x, SUBSCRIBE a b, PSUBSCRIBE a*, PSUBSCRIBE ab*`.split(
    /,\s+/,
  );

/** Whether the rules are valid, then whether each request is allowed. */
async function verdicts(client: RawClient, rules: string): Promise<string[]> {
  const lines = [
    'SETUSER u reset',
    `SETUSER u ${rules}`,
    ...REQUESTS.map((request) => `DRYRUN u ${request}`),
  ];
  client.send(`${lines.map((line) => `ACL ${line}\n`).join('')}PING\n`);
  const kinds = (await client.expectMatch(/PONG\r\n/)).match(/^[-+$]/gm) ?? [];
  return lines.map((_, index) => `${REQUESTS[index - 2] ?? 'rules'}: ${kinds[index]}`);
}

test(
  'rules mean what they mean to Redis, also as ACL LIST writes them',
  { skip: !existsSync(REDIS) },
  async (t) => {
    const ours = await RawClient.open((await runServer(t, new StoreReplica())).port);
    const theirs = await RawClient.open(await startRedis(t));
    t.after(() => theirs.close());
    const selector = fc
      .array(fc.constantFrom(...RULES), { minLength: 3, maxLength: 8 })
      .map((rules) => rules.join(' '));
    await fc.assert(
      fc.property(selector, selector, async (root, further) => {
        const expected = await verdicts(theirs, `${root} (${further})`);
        assert.deepEqual(await verdicts(ours, `${root} (${further})`), expected);
        ours.send('ACL LIST\n');
        const listed = (await ours.expectMatch(/user u .*\r\n/)).split('user u ')[1] as string;
        assert.deepEqual((await verdicts(ours, listed.trim())).slice(2), expected.slice(2));
      }),
      { numRuns: 300 },
    );
  },
);
