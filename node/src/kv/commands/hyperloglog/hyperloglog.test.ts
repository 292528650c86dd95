import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ErrorReply, OK, Status } from '../../../../lib/redis/reply.ts';
import { Caller } from '../../testing/caller.ts';

const CORRUPTED = new ErrorReply('INVALIDOBJ Corrupted HLL object detected');
const NOT_A_HYPERLOGLOG = new ErrorReply('WRONGTYPE Key is not a valid HyperLogLog string value.');

/** Returns distinct elements. */
function elements(count: number, prefix = 'e'): string[] {
  return Array.from({ length: count }, (_, index) => `${prefix}${index}`);
}

describe('HyperLogLogs', () => {
  it('count different elements within a few percent, sparse and dense', () => {
    const client = new Caller();
    for (const [count, encoding] of [
      [100, 'sparse'],
      [50_000, 'dense'],
    ] as const) {
      client.words('PFADD', 'h', ...elements(count), ...elements(count));
      assert.deepEqual(client.call('PFDEBUG ENCODING h'), new Status(encoding));
      assert.ok(Math.abs((client.call('PFCOUNT h') as number) - count) < count * 0.03);
    }
  });

  it('change only when an element says something new', () => {
    const client = new Caller();
    assert.equal(client.call('PFADD h'), 1);
    assert.equal(client.call('PFADD h'), 0);
    assert.equal(client.call('PFADD h a b'), 1);
    const { revision } = client.store.state;
    assert.equal(client.call('PFADD h b a'), 0);
    assert.equal(client.store.state.revision, revision);
  });

  it('are merged, and counted together', () => {
    const client = new Caller();
    client.call('PFADD a 1 2 3');
    client.call('PFADD b 3 4 5');
    assert.equal(client.call('PFCOUNT a b nothing'), 5);
    assert.deepEqual(client.call('PFMERGE t a b'), OK);
    assert.equal(client.call('PFCOUNT t'), 5);
    client.call('PFDEBUG TODENSE a');
    client.call('PFMERGE t a');
    assert.deepEqual(client.call('PFDEBUG ENCODING t'), new Status('dense'));
    assert.equal(client.call('PFCOUNT t'), 5);
  });

  it('answer with the count that a Redis has noted in the value', () => {
    const client = new Caller();
    client.call('PFADD h a b c');
    client.words('SETRANGE', 'h', '8', '\x2a\0\0\0\0\0\0\0');
    assert.equal(client.call('PFCOUNT h'), 42);
    client.call('PFADD h d');
    assert.equal(client.call('PFCOUNT h'), 4);
  });

  it('are refused when they are corrupted, and stay as they are', () => {
    const client = new Caller();
    client.call('PFADD h a b c');
    client.call('APPEND h hello');
    const value = client.call('GET h');
    for (const line of ['PFCOUNT h', 'PFCOUNT h h', 'PFMERGE h', 'PFDEBUG TODENSE h'])
      assert.deepEqual(client.call(line), CORRUPTED, line);
    assert.equal(client.call('GET h'), value);
    client.call('SETRANGE h 0 0123');
    assert.deepEqual(client.call('PFADD h a'), NOT_A_HYPERLOGLOG);
    client.call('PFADD dense a');
    client.words('SETRANGE', 'dense', '4', '\0');
    assert.deepEqual(client.call('PFCOUNT dense'), NOT_A_HYPERLOGLOG);
  });

  it('keep the expiry time of their key', () => {
    const client = new Caller();
    client.call('PFADD h a');
    client.call('EXPIRE h 100');
    client.call('PFADD h b');
    client.call('PFMERGE h');
    assert.equal(client.call('TTL h'), 100);
  });

  it('survive any change of their bytes', () => {
    const client = new Caller();
    for (let round = 0; round < 300; round += 1) {
      client.call('DEL h');
      client.words('PFADD', 'h', ...elements(1 + ((round * 37) % 1500), `${round}-`));
      const length = client.call('STRLEN h') as number;
      client.words('SETRANGE', 'h', String((round * 7919) % length), String.fromCharCode((round * 31) % 256));
      for (const line of ['PFCOUNT h', 'PFCOUNT h h', 'PFADD h a', 'PFMERGE t h']) client.call(line);
    }
  });

  it('show their registers, the same sparse and dense', () => {
    const client = new Caller();
    client.call('PFADD h 1 2 3');
    const decoded = client.call('PFDEBUG DECODE h') as string;
    const registers = client.call('PFDEBUG GETREG h') as number[];
    assert.equal(registers.length, 16_384);
    assert.equal(registers.filter((value) => value > 0).length, decoded.match(/v:/g)?.length);
    assert.deepEqual(client.call('PFDEBUG GETREG h'), registers);
  });

  it('pass their own test', () => {
    assert.deepEqual(new Caller().call('PFSELFTEST'), OK);
  });
});
