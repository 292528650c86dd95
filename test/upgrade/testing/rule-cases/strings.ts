/** The rules that differ between cluster versions and need only strings, which every version has. */
import assert from 'node:assert/strict';
import { commandsIn, growth, multi, once, SESSION, txn, watching } from '../log-commands.ts';
import type { StateMachines } from '../state-machines.ts';
import { assertChange, assertSome, inEachUnit, range, type RuleCase } from './rule-case.ts';

const pairs = (count: number): string[] => range(count).flatMap((id) => [`key:${count - Number(id)}`, id]);

function manyKeys(machines: StateMachines): void {
  for (const count of [256, 257, 600]) {
    machines.apply(['MSET', ...pairs(count)], ['SCAN', '0', 'COUNT', '20'], ['RANDOMKEY']);
    machines.restart();
    machines.apply(['DEL', ...pairs(count)]);
  }
  machines.apply(['DEL', ...range(10_000)]);
  const refusals = [['DEL', ...range(10_001)], multi(['DEL', ...range(5001)], ['DEL', ...range(5000)])];
  for (const reply of machines.apply(...refusals))
    assert.equal(/at most 10000/.test(reply), machines.version === 2, reply);
}

function longTransactions(machines: StateMachines): void {
  machines.apply(['SET', 'long', 'x'.repeat(1 << 20)]);
  const copies = range(150).flatMap(() => commandsIn('COPY long copy REPLACE, INCR copies'));
  const [reply = ''] = machines.apply(multi(...copies), ['GET', 'copies']);
  assert.equal(/takes too long/.test(reply), [2, 3].includes(machines.version));
  machines.apply(multi(['MGET', 'long', 'copy'], ['GET', 'long'], ...copies));
  assertSome(
    machines.apply(
      txn(
        'long',
        range(17).map(() => ['kv.get', 'long']),
        [],
      ),
    ),
    /Error/,
  );
  machines.apply(['MGET', ...range(65).map(() => 'long')]);
}

function costlyPatterns(machines: StateMachines): void {
  machines.apply(['MSET', ...range(4).flatMap((id) => ['a'.repeat(6000) + id, id])]);
  const pattern = `*${'a?'.repeat(500)}b*`;
  machines.apply(['KEYS', pattern], ['SCAN', '0', 'MATCH', pattern]);
}

function expiredKeys(machines: StateMachines): void {
  for (const command of commandsIn('GET a, SETNX a y, APPEND a y, DBSIZE, KEYS *, DEL a, kv.get a')) {
    // Only every third batch deletes expired keys.
    for (let round = 0; round < 3; round += 1) {
      machines.apply(['SET', 'a', 'x', 'PX', '5']);
      machines.wait(10);
      machines.apply(command);
    }
  }
  machines.apply(...commandsIn('SET a x PXAT 9223372036854775807, PEXPIRETIME a, PTTL a, EXPIRETIME a'));
}

function watchedKeys(machines: StateMachines): void {
  // `watching` starts at revision 1, at which the key exists but has expired.
  machines.apply(['SET', 'a', 'x', 'PX', '5']);
  machines.wait(10);
  for (const command of commandsIn('kv.nop, DEL a, SET a x, DEL a, FLUSHALL'))
    machines.apply(command, watching('a', 0, ['INCR', 'c']), watching('b', 0, ['INCR', 'c']));
}

function sessionErrors(machines: StateMachines): void {
  const increment = ['INCR', 'c'];
  machines.apply(once(5, increment), once(5, increment), ['SET', 'long', 'x'.repeat(1 << 20)]);
  for (const reply of machines.apply(once(4, increment), once(5, ['DECR', 'c'])))
    assert.match(reply, /Error/);
  machines.apply(once(6, ['GETSET', 'long', 'x']), once(6, ['GETSET', 'long', 'x']));
  machines.restart();
  assertSome(machines.apply(['kv.session.end', SESSION], once(7, increment)), /Error/);
}

function spaceLimits(machines: StateMachines): void {
  const sets = range(12).map((key) => ['SET', key, 'x']);
  const put = ['kv.put', 'a', 'x', 'tags', '|=1,2', ''];
  for (const [bounds, refusal] of [
    [growth(1000), /OOM/],
    [growth(0, true), /disk/],
  ] as const)
    assertSome(
      machines.apply(['FLUSHALL'], put, bounds, multi(...sets), ...sets, txn('none', [], [put])),
      refusal,
    );
}

function longStrings(machines: StateMachines): void {
  const uses =
    commandsIn(`APPEND a tail, SETRANGE a 4090 0123456789, GETRANGE a 4000 4200, STRLEN a, COPY a b REPLACE,
    RENAME b c, PEXPIRE c 5000, INCR a, GETSET c short`);
  const bitmapUses = commandsIn(
    'SETBIT a 40000 1, BITCOUNT a 5 9000, BITPOS a 1, BITFIELD a INCRBY u16 32744 7, BITOP XOR b a c',
  );
  for (const bytes of [4094, 4097, 20_000, 70_000, 1_100_000]) {
    machines.apply(['SET', 'a', 'abcdefg'.repeat(bytes).slice(0, bytes)], ...uses);
    if (machines.version >= 3) machines.apply(...[...bitmapUses, ...uses].flatMap((use) => inEachUnit(use)));
    machines.restart();
  }
  assertChange(machines, [['SETRANGE', 'a', String(8 << 20), 'x']], 4, /Error/, /^8388609$/);
}

export const STRING_CASES: readonly RuleCase[] = [
  { name: 'commands with many keys', since: 1, run: manyKeys },
  { name: 'transactions with much work or long replies', since: 1, run: longTransactions },
  { name: 'patterns that take many steps', since: 1, run: costlyPatterns },
  { name: 'expired keys that have not been deleted yet', since: 1, run: expiredKeys },
  { name: 'WATCH on absent keys', since: 1, run: watchedKeys },
  { name: 'errors of sessions', since: 1, run: sessionErrors },
  { name: 'long strings', since: 1, run: longStrings },
  { name: 'strings that meet the quota or a full disk', since: 2, run: spaceLimits },
];
