/** A store as the bytes of a snapshot and back, without files. */
import type { HeldRuns } from '../../../../kv/heap/cold/held-runs.ts';
import { Store } from '../../../../kv/store.ts';
import { Caller } from '../../../../kv/testing/caller.ts';
import { SnapshotReader, SnapshotWriter } from '../snapshot.ts';

const HEADER = {
  cluster: 'bebe9460282c60dca4d32769c3147706',
  applier: { applied: 42, epoch: { round: 3, replica: 9 }, batchNumber: 7, stampMs: 1_800_000_000_000 },
};

const ADDRESSES = {
  host: 'localhost',
  peerPort: 7379,
  redisPort: 6379,
  clusterPort: 5379,
  httpPort: 8379,
  adminPort: 9379,
};
const CONFIGURATION = { alpha: 64, members: [{ id: 9, voter: true, addresses: ADDRESSES }], removed: [] };

/** Yields the chunks of a snapshot, by default of the newest version. Each is valid until the next. */
export function* snapshotChunks(store: Store, version?: number): Generator<Uint8Array> {
  const view = store.openView();
  const configurations =
    version === undefined ? [] : [{ from: 1, configuration: { ...CONFIGURATION, version } }];
  const writer = new SnapshotWriter({ ...HEADER, configurations, store: view.header }, view);
  for (let chunk = writer.next(); chunk !== undefined; chunk = writer.next()) yield chunk;
  view.close();
}

/** The bytes of a snapshot. `between` runs after each of its chunks. */
export function snapshotOf(store: Store, between: () => void = () => undefined, version?: number): Buffer {
  const chunks: Buffer[] = [];
  for (const chunk of snapshotChunks(store, version)) {
    chunks.push(Buffer.from(chunk));
    between();
  }
  return Buffer.concat(chunks);
}

/** Like `snapshotOf`, for a local snapshot. It keeps its runs in `held`. */
export function localSnapshotOf(store: Store, held: HeldRuns, between: () => void = () => undefined): Buffer {
  const view = store.openView();
  const writer = SnapshotWriter.local({ ...HEADER, configurations: [], store: view.header }, view, held);
  const chunks: Buffer[] = [];
  for (let chunk = writer.next(); chunk !== undefined; chunk = writer.next()) {
    chunks.push(Buffer.from(chunk));
    between();
  }
  view.close();
  return Buffer.concat(chunks);
}

export function restored(bytes: Buffer): Caller {
  // Each replica has its own seed.
  const store = new Store(undefined, 12_345);
  const reader = new SnapshotReader(store);
  reader.push(bytes);
  while (reader.step());
  reader.finish();
  return new Caller(store);
}
