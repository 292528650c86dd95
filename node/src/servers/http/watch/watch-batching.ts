/**
 * Decides when watch connections write. While few connections have output, a change is sent immediately. A
 * write costs more than all other work for a change (measured at 12 µs, two thirds of the cost of a put), and
 * writers have priority over watchers. So when many connections have output, it is batched briefly and sent
 * in fewer writes.
 */
import { BATCH_MS, IMMEDIATE_WRITES_MAX, WRITES_PER_TURN } from './watch-limits.ts';

export interface BatchedWriter {
  /** Writes the buffered output. */
  write(): void;
}

export class WatchBatching {
  /** The connections in the current batch. Undefined while connections write immediately. */
  #batch: Set<BatchedWriter> | undefined;
  #writes = 0;
  #windowEndMs = 0;

  /** Lets a connection write, now or soon. */
  take(connection: BatchedWriter): void {
    if (this.#batch !== undefined) {
      this.#batch.add(connection);
      return;
    }
    const nowMs = performance.now();
    if (nowMs >= this.#windowEndMs) {
      this.#windowEndMs = nowMs + BATCH_MS;
      this.#writes = 0;
    }
    this.#writes += 1;
    if (this.#writes > IMMEDIATE_WRITES_MAX) this.#startBatch();
    connection.write();
  }

  #startBatch(): void {
    this.#batch = new Set();
    setTimeout(() => this.#release(), BATCH_MS).unref();
  }

  #release(): void {
    const connections = [...(this.#batch ?? [])];
    if (connections.length > IMMEDIATE_WRITES_MAX) this.#startBatch();
    else this.#batch = undefined;
    writeInTurns(connections);
  }
}

/** Spreads the writes over several turns, because a thousand in a row would delay all other clients. */
function writeInTurns(connections: readonly BatchedWriter[]): void {
  for (const connection of connections.slice(0, WRITES_PER_TURN)) connection.write();
  if (connections.length > WRITES_PER_TURN) {
    setImmediate(() => writeInTurns(connections.slice(WRITES_PER_TURN)));
  }
}
