/**
 * A replica whose memory fails. On SIGUSR2 one byte of the value of the key `victim` changes in place, and
 * the replica does not notice. If its data directory has the file `flip`, that happens instead when it stores
 * the key `trigger`, also during the replay. The variable VERIFY_INTERVAL sets `--verify-interval`.
 */
import { existsSync } from 'node:fs';
import { RecordHeap } from '../../node/src/kv/heap/record-heap.ts';

let victim: { readonly heap: RecordHeap; readonly id: number } | undefined;

const directory = process.argv.find((word) => word.startsWith('--dir='))?.slice('--dir='.length);

const allocate = Reflect.get(RecordHeap.prototype, 'allocate');
RecordHeap.prototype.allocate = function (this: RecordHeap, ...args): number {
  const id = allocate.apply(this, args);
  if (args[0] === 'victim') victim = { heap: this, id };
  if (args[0] === 'trigger' && existsSync(`${directory}/flip`)) flip();
  return id;
};

process.on('SIGUSR2', flip);

function flip(): void {
  if (victim === undefined) throw new Error('this replica has no key "victim"');
  const bytes = victim.heap.locate(victim.id);
  const { start } = victim.heap;
  bytes.writeUInt8(bytes.readUInt8(start) ^ 1, start);
  console.log('flipped a byte');
}

const interval = process.env['VERIFY_INTERVAL'];
if (interval !== undefined) process.argv.push(`--verify-interval=${interval}`);
await import('../../node/src/main.ts');
