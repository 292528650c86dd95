/**
 * Streams of the naive store that have one consumer group, `g`, with one consumer. Their IDs are 0-1, 0-2 and
 * so on. The workload creates the group and reads from it in one transaction, so the consumer always exists.
 */
import assert from 'node:assert/strict';
import { ErrorReply, KeyedReply, OK, type Reply } from '../../lib/redis/reply.ts';
import {
  type Element,
  entryBytes,
  inFullPages,
  type NaiveCollection,
  withLength,
} from './naive-collections.ts';

export const GROUP_COMMANDS: ReadonlyMap<number, string> = new Map([
  [405, 'XTRIM'],
  [544, 'XGROUP'],
  [545, 'XREADGROUP'],
  [546, 'XACK'],
  [550, 'XDELEX'],
  [551, 'XACKDEL'],
]);

/**
 * The sizes that count towards the quota: for the stream with its group and consumer, and for each pending
 * entry.
 */
const STREAM_BYTES = 74;
const GROUP_BYTES = 84;
const PENDING_BYTES = 72;

/** Returns the key of a command that this file models. */
export function keyOfGroupCommand(name: string, args: readonly string[]): string | undefined {
  if (name === 'XGROUP') return args[1];
  if (name === 'XREADGROUP') return args.at(-2);
  const isModelled = name === 'XADD' ? args[1] === 'NOMKSTREAM' : [...GROUP_COMMANDS.values()].includes(name);
  return isModelled ? args[0] : undefined;
}

/** `args` include the key. Returns the reply, and the stream if it has changed. */
export function executeOnGroup(
  name: string,
  args: readonly string[],
  present: NaiveCollection | undefined,
): [Reply, NaiveCollection?] {
  if (name === 'XGROUP' && present !== undefined)
    return [new ErrorReply('BUSYGROUP Consumer Group name already exists')];
  const stream = new GroupStream(present);
  if (name === 'XGROUP') return [OK, stream.saved()];
  if (present === undefined)
    return [name === 'XADD' ? null : /^X(?:TRIM|ACK)$/.test(name) ? 0 : idsIn(args).map(() => -1)];
  const reply = stream.execute(name, args);
  const after = stream.saved();
  return JSON.stringify(after) === JSON.stringify(present) ? [reply] : [reply, after];
}

function idsIn(args: readonly string[]): string[] {
  return args.filter((word) => /^0-\d+$/.test(word));
}

class GroupStream {
  readonly #entries: Map<string, string>;
  readonly #pending: Set<string>;
  #added: number;
  #read: number;

  constructor(present: NaiveCollection | undefined) {
    this.#entries = new Map(present?.elements);
    this.#pending = new Set(present?.group?.pending);
    this.#added = present?.group?.added ?? 0;
    this.#read = present?.group?.read ?? 0;
  }

  saved(): NaiveCollection {
    const elements: Element[] = [...this.#entries];
    const entries = elements.reduce((sum, [, value]) => sum + withLength(entryBytes(value)) + 7, 0);
    const rows = GROUP_BYTES + PENDING_BYTES * this.#pending.size;
    const group = { pending: [...this.#pending], added: this.#added, read: this.#read };
    return {
      elements,
      isLarge: true,
      bytes: STREAM_BYTES + inFullPages(entries + rows, elements.length),
      group,
    };
  }

  execute(name: string, args: readonly string[]): Reply {
    const policy = args.find((word) => /^(?:KEEPREF|DELREF|ACKED)$/.test(word));
    const ids = idsIn(args);
    const lengthMax = Number(args[args.indexOf('MAXLEN') + 1]);
    switch (name) {
      case 'XADD':
        this.#added += 1;
        this.#entries.set(`0-${this.#added}`, args.at(-1) ?? '');
        this.#trim(lengthMax, policy);
        return `0-${this.#added}`;
      case 'XTRIM':
        return this.#trim(lengthMax, policy);
      case 'XREADGROUP': {
        const unread = [...this.#entries].filter(([id]) => this.#isUnread(id));
        for (const [id] of unread) this.#pending.add(id);
        this.#read = this.#added;
        return new KeyedReply([[args.at(-2) ?? '', unread.map(([id, value]) => [id, ['f', value]])]]);
      }
      case 'XACK':
        return ids.filter((id) => this.#pending.delete(id)).length;
      case 'XDELEX':
        return ids.map((id) => this.#delete(id, policy));
      case 'XACKDEL':
        return ids.map((id) => (this.#pending.delete(id) ? Math.abs(this.#delete(id, policy)) : -1));
      default:
        return assert.fail(`the naive store does not know ${name}`);
    }
  }

  #isUnread(id: string): boolean {
    return Number(id.slice(2)) > this.#read;
  }

  /** Returns 1 if the entry is deleted, 2 if the group still refers to it, and -1 if there is none. */
  #delete(id: string, policy: string | undefined): number {
    if (policy === 'ACKED' && (this.#pending.has(id) || this.#isUnread(id))) return 2;
    if (policy === 'DELREF') this.#pending.delete(id);
    return this.#entries.delete(id) ? 1 : -1;
  }

  #trim(lengthMax: number, policy: string | undefined): number {
    const before = this.#entries.size;
    for (const id of this.#entries.keys()) if (this.#entries.size > lengthMax) this.#delete(id, policy);
    return before - this.#entries.size;
  }
}
