/** Fetches the cold values that a request is likely to read, judging by its declared keys. */
import type { Databases } from '../database/databases.ts';
import type { Records } from '../database/records.ts';
import { keysOfRequest } from '../declaration/command-keys.ts';
import { fitsArity } from '../declaration/command.ts';
import type { Arrival } from '../heap/cold/fetch-queue.ts';
import type { Runs } from '../heap/cold/runs.ts';
import type { RecordHeap } from '../heap/record-heap.ts';
import { elementPlaces } from '../pages/collection-value.ts';
import { CHILD_BYTES, childPages } from '../pages/page-layout.ts';
import { decodeInDatabase, namesDatabase } from '../wrappers/in-database.ts';
import type { QueuedCommand } from '../wrappers/multi-exec.ts';
import { isWrapper, wrappedCommands } from '../wrappers/wrapped-commands.ts';
import { commandByCode } from './registry.ts';

/** In a collection with more leaves, the key does not tell which one is needed. */
const LEAVES_MAX = 4;

export function fetchColdKeys(
  databases: Databases,
  { code, args }: QueuedCommand,
  arrival: Arrival,
  database = 0,
): void {
  const command = commandByCode(code);
  if (command === undefined || !fitsArity(command.arity, args.length)) return;
  if (namesDatabase(code)) {
    const inner = decodeInDatabase(args);
    return fetchColdKeys(databases, inner, arrival, inner.database);
  }
  if (isWrapper(code)) {
    for (const inner of wrappedCommands(code, args)) fetchColdKeys(databases, inner, arrival, database);
    return;
  }
  const records = databases.find(database)?.storage.records;
  if (records?.heap.runs?.isEmpty !== false) return;
  for (const { key } of keysOfRequest(command, args)) {
    const id = records.idOf(key);
    if (id >= 0 && !fetchIfCold(records.heap, id, arrival)) fetchLeaves(records, id, arrival);
  }
}

/** Returns whether the value is cold. */
function fetchIfCold(heap: RecordHeap, id: number, arrival: Arrival): boolean {
  if (!heap.isCold(id)) return false;
  const runs = heap.runs as Runs;
  runs.tier.fetch(runs.at(heap.place), heap.place, heap.position, arrival);
  return true;
}

function fetchLeaves({ heap, pageHistory }: Records, id: number, arrival: Arrival): void {
  if (!heap.pointsToPages(id)) return;
  for (const { page, height } of elementPlaces(heap.valueOf(id))?.roots ?? []) {
    // A paused write may have freed the page itself.
    const root = pageHistory.idOf(page);
    if (fetchIfCold(heap, root, arrival) || height !== 1) continue;
    if (heap.valueBytesOf(root) > LEAVES_MAX * CHILD_BYTES) continue;
    for (const leaf of childPages(heap.valueOf(root))) fetchIfCold(heap, pageHistory.idOf(leaf), arrival);
  }
}
