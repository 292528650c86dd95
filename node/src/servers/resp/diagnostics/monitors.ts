/** The clients that have sent MONITOR, and the lines that they get. */
import { categoriesOf } from '../../../kv/acl/catalog.ts';
import type { ReplicaApi } from '../../../replica/replica-api.ts';
import type { Client, ClientHandle } from '../client/client.ts';
import { type Call, shownWords } from './call.ts';
import { knownCommand } from '../../../kv/execution/registry.ts';
import { runsScript } from '../../../kv/wrappers/internal-codes.ts';
import { SCRIPT_NAMES } from '../../../kv/commands/client-commands.ts';
import { escapeBytes } from '../../../../lib/redis/inline-command.ts';

/** A longer request is truncated, because escaping megabytes would delay all clients. */
const SHOWN_BYTES_MAX = 64 * 1024;
/** Each word adds a space and two quotes. */
const WORD_BYTES = 3;

export class Monitors {
  readonly #connections = new Set<ClientHandle>();
  /** The arguments of requests that were already shown when they blocked. */
  readonly #shown = new WeakSet<Call['args']>();
  readonly #replica: ReplicaApi;
  /** Wall clock. */
  readonly #clock: () => number;

  constructor(replica: ReplicaApi, clock: () => number) {
    this.#replica = replica;
    this.#clock = clock;
  }

  get size(): number {
    return this.#connections.size;
  }

  add(connection: ClientHandle): void {
    this.#connections.add(connection);
    this.#replica.broker.setMonitored(true);
    connection.client.endMonitor = () => {
      connection.client.endMonitor = undefined;
      this.#connections.delete(connection);
      this.#replica.broker.setMonitored(this.size > 0);
    };
  }

  /** Administrative commands are omitted, as in Redis. */
  show(client: Client, call: Call): void {
    if (this.#shown.has(call.args)) return;
    if (!categoriesOf(call.command).includes('admin'))
      this.#send(`${call.database} ${client.remoteAddress}`, shownWords(call));
  }

  showWaiting(client: Client, call: Call): void {
    if (this.size === 0) return;
    this.show(client, call);
    this.#shown.add(call.args);
  }

  /** To be called while the replica answers a request. */
  showCallsOfScript({ command }: Call): void {
    if (!SCRIPT_NAMES.has(command)) return;
    for (const effect of this.#replica.broker.effects) {
      if (effect.kind !== 'command' || runsScript(effect.code)) continue;
      const { name } = knownCommand(effect.code);
      if (name.includes('.')) continue;
      this.#send(`${effect.database} lua`, [effect.spelling ?? name.toLowerCase(), ...effect.args]);
    }
  }

  /** `source` is the number of the database, followed by the address of the client or `lua`. */
  #send(source: string, words: readonly string[]): void {
    const line = monitorLine(this.#clock(), source, words);
    for (const connection of this.#connections) connection.push(line);
  }
}

/** The encoding is the same in RESP2 and RESP3. */
function monitorLine(nowMs: number, source: string, words: readonly string[]): string {
  let line = `+${(nowMs / 1000).toFixed(6)} [${source}]`;
  let room = SHOWN_BYTES_MAX;
  for (const [index, word] of words.entries()) {
    if (room <= 0) return `${line} "... (${words.length - index} more arguments)"\r\n`;
    const rest = word.length > room ? `... (${word.length - room} more bytes)` : '';
    line += ` "${escapeBytes(word.slice(0, room))}${rest}"`;
    room -= word.length + WORD_BYTES;
  }
  return `${line}\r\n`;
}
