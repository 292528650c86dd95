/** A store as the bytes of a snapshot and back, without files. */
import { Store } from '../../../kv/store.ts';
import { Caller } from '../../../kv/testing/caller.ts';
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

/** The bytes of a snapshot, by default of the newest version. `between` runs before each of its chunks. */
export function snapshotOf(store: Store, between: () => void = () => undefined, version?: number): Buffer {
  const view = store.openView();
  const configurations =
    version === undefined ? [] : [{ from: 1, configuration: { ...CONFIGURATION, version } }];
  const writer = new SnapshotWriter({ ...HEADER, configurations, store: view.header }, view);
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
