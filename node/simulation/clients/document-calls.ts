/** Combines the commands for documents into requests: single ones, transactions and scripts. */
import { INTERNAL } from '../../src/kv/wrappers/internal-codes.ts';
import { encodeTransaction } from '../../src/kv/wrappers/multi-exec.ts';
import { BITS_MAX } from '../model/naive-bits.ts';
import { CALLING_SCRIPT } from '../model/naive-scripts.ts';
import type { Random } from '../random.ts';
import { call } from './collection-calls.ts';
import { DocumentCommands, KEY_TYPES, type KeyType, type Words } from './document-commands.ts';
import type { Call } from './session-client.ts';

export const DOCUMENT_PREFIX = 'doc:';

/** It exceeds a limit, which rolls back its transaction. */
const OVER_LIMIT: Words = ['BITFIELD', 'bits', 'INCRBY', 'u8', String(BITS_MAX - 1), '1'];
const ROLLBACK_SHARE = 0.3;

export interface DocumentCallOptions {
  /** The databases to which documents are moved and copied. */
  readonly databases: readonly number[];
  readonly ttlsMs: readonly number[];
  /** The fraction of writes that begin a build of several steps, which takes as long as a hundred writes. */
  readonly longBuildShare: number;
}

export class DocumentCalls {
  readonly commands: DocumentCommands;
  /** A search that should directly follow the reply to the last write, whose effect lasts only briefly. */
  followUp: Call | undefined;
  readonly #random: Random;
  readonly #options: DocumentCallOptions;
  #writes = 0;

  constructor(random: Random, client: number, options: DocumentCallOptions) {
    this.commands = new DocumentCommands(random, DOCUMENT_PREFIX, () => `d${client}.${(this.#writes += 1)}`);
    this.#random = random;
    this.#options = options;
  }

  drawRead(): Call {
    if (this.#random.chance(0.05)) return call('JSON.GET', this.commands.key('JSON'));
    return call(...this.commands.search(this.#random.pick(KEY_TYPES)));
  }

  drawWrite(): Call {
    const random = this.#random;
    const { commands } = this;
    const type = random.pick(KEY_TYPES);
    if (random.chance(this.#options.longBuildShare)) return this.#withFollowUp(type, this.#longBuild(type));
    if (random.chance(0.1)) return this.#withFollowUp(type, this.#jointExpiry(type));
    if (random.chance(0.02)) return call(...commands.drop(type));
    if (random.chance(0.12)) return call(...commands.create(type));
    if (random.chance(0.5)) return call(...this.#change(type));
    if (random.chance(0.25)) return this.#script(commands.change(type), commands.search(type));
    return this.#transaction(this.#related(type));
  }

  #change(type: KeyType): Words {
    const random = this.#random;
    const { databases, ttlsMs } = this.#options;
    if (random.chance(0.15)) return this.commands.changeExpiry(type, random.pick(ttlsMs));
    if (databases.length === 1 || random.chance(0.9)) return this.commands.change(type);
    const [key, database] = [this.commands.key(type), String(random.pick(databases))];
    return random.chance(0.5) ? ['MOVE', key, database] : ['COPY', key, key, 'DB', database, 'REPLACE'];
  }

  /** No search follows `FT.CREATE`, because the model learns only later whether the build has ended. */
  #related(type: KeyType): Words[] {
    const random = this.#random;
    const { commands } = this;
    if (random.chance(0.1)) return [commands.drop(type), commands.create(type), this.#change(type)];
    if (random.chance(0.1)) {
      const key = commands.key(type);
      const other = commands.key(type === 'JSON' ? 'HASH' : 'JSON');
      const retyping: Words = random.chance(0.5) ? ['SET', key, 'text'] : ['RENAME', other, key];
      return [retyping, ...KEY_TYPES.map((each) => commands.search(each)), ['DEL', key]];
    }
    return [this.#change(type), this.#change(type), commands.search(type)];
  }

  #longBuild(type: KeyType): Words[] {
    const { commands } = this;
    return [commands.drop(type), commands.putLong(type), commands.put(type), commands.create(type)];
  }

  /** If a batch deletes only one of the keys that expire together, searches must skip the others. */
  #jointExpiry(type: KeyType): Words[] {
    const { commands } = this;
    const keys = Array.from({ length: 4 }, () => commands.key(type));
    return [
      commands.create(type),
      ...keys.flatMap((key) => [commands.put(type, key), commands.changeExpiry(type, 1, key)]),
    ];
  }

  #withFollowUp(type: KeyType, commands: readonly Words[]): Call {
    this.followUp = call(...this.commands.search(type));
    return this.#transaction(commands);
  }

  #transaction(commands: readonly Words[]): Call {
    const all = this.#random.chance(ROLLBACK_SHARE) ? [...commands, OVER_LIMIT] : commands;
    const calls = all.map((words) => call(...words));
    return { code: INTERNAL.exec, args: encodeTransaction([], 0, calls) };
  }

  #script(first: Words, second: Words): Call {
    const ending = this.#random.chance(ROLLBACK_SHARE) ? 'runs away' : 'returns';
    return call('EVAL', CALLING_SCRIPT, '0', ending, String(first.length), ...first, ...second);
  }
}
