/** Runs the clients of the memory test against a cluster, and counts their errors. */
import { connect, type Socket } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import type { Addresses } from '../../../node/src/paxos/configuration.ts';
import { RespConnection } from '../../testing/resp-connection.ts';
import { SLOW_PATHS, SLOW_READS, type Writer } from './workloads.ts';

/** A slow reader holds its connection for this long, and then makes way for a new one. */
const SLOW_READER_MS = 4000;
const SLOW_READERS_PER_KIND = 2;
const RECONNECT_MS = 200;

export class Load {
  /** The number of replies by writer and by outcome, which is `OK` or the start of an error. */
  readonly outcomes = new Map<string, number>();
  /** The replicas to which new connections go. */
  targets: readonly Addresses[];
  readonly #clients: Promise<void>[] = [];
  readonly #stopped = new AbortController();
  readonly #open = new Set<() => void>();
  #turn = 0;

  constructor(targets: readonly Addresses[]) {
    this.targets = targets;
  }

  start(writers: readonly Writer[]): void {
    for (const writer of writers) this.#repeat(() => this.#write(writer));
    for (let copy = 0; copy < SLOW_READERS_PER_KIND; copy += 1) {
      for (const requests of SLOW_READS) {
        const text = requests.map((words) => `${words.join(' ')}\r\n`).join('');
        this.#repeat(() => this.#readSlowly(this.#target().redisPort, text));
      }
      for (const url of SLOW_PATHS) {
        const text = `GET ${url} HTTP/1.1\r\nHost: 127.0.0.1\r\nAccept: text/event-stream, */*\r\n\r\n`;
        this.#repeat(() => this.#readSlowly(this.#target().httpPort, text));
      }
    }
  }

  /** Closes all connections, so that the clients spread over the current targets. */
  reconnect(): void {
    for (const close of this.#open) close();
  }

  async stop(): Promise<void> {
    this.#stopped.abort();
    this.reconnect();
    await Promise.all(this.#clients);
  }

  #repeat(session: () => Promise<void>): void {
    const run = async (): Promise<void> => {
      while (!this.#stopped.signal.aborted) {
        await session().catch((error: unknown) => this.#count('connections', String(error)));
        await this.#pause(RECONNECT_MS);
      }
    };
    this.#clients.push(run());
  }

  async #write({ name, write, trim, pauseMs = 0 }: Writer): Promise<void> {
    const connection = await RespConnection.open(this.#target().redisPort);
    const close = (): void => connection.close();
    this.#open.add(close);
    const send = (requests: ReturnType<Writer['write']>) =>
      Promise.all(requests.map((words) => connection.ask(...words)));
    while (!connection.isClosed && !this.#stopped.signal.aborted) {
      const replies = await send(write());
      for (const reply of replies) this.#count(name, outcomeOf(reply));
      if (replies.some((reply) => reply?.startsWith('-OOM')))
        for (const reply of await send(trim())) this.#count('deletes', outcomeOf(reply));
      await this.#pause(pauseMs);
    }
    close();
    this.#open.delete(close);
  }

  async #readSlowly(port: number, requests: string): Promise<void> {
    const socket: Socket = connect({ port, host: '127.0.0.1' });
    // A replica may close the connection of a slow reader.
    socket.on('error', () => this.#count('slow readers', 'closed'));
    socket.write(requests);
    await this.#pause(SLOW_READER_MS);
    socket.destroy();
  }

  #target(): Addresses {
    this.#turn += 1;
    return this.targets[this.#turn % this.targets.length] as Addresses;
  }

  async #pause(ms: number): Promise<void> {
    const endMs = performance.now() + ms;
    do await pause(Math.min(ms, RECONNECT_MS));
    while (performance.now() < endMs && !this.#stopped.signal.aborted);
  }

  #count(name: string, outcome: string): void {
    const key = `${name}: ${outcome}`;
    this.outcomes.set(key, (this.outcomes.get(key) ?? 0) + 1);
  }
}

function outcomeOf(reply: string | undefined): string {
  if (reply === undefined) return 'closed';
  if (!reply.startsWith('-')) return 'OK';
  if (reply.startsWith('-OOM')) return reply.includes('low on memory') ? 'OOM (low on memory)' : 'OOM';
  return reply.slice(1, 60).trim().replaceAll(/\d+/g, 'N');
}
