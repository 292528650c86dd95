/**
 * What a command means for clients other than its own: messages, keyspace notifications and invalidations are made of it. It is no part of
 * the state. Effects gather until the outermost command has ended and has been answered, so those of a script that is undone can be dropped.
 */
import type { Command } from '../declaration/command.ts';
import type { Reply } from '../../redis/reply.ts';
import type { ValueType } from '../heap/value-type.ts';
import type { ChannelMessage } from '../keyspace/channel-message.ts';

export interface KeyChange {
  /** `fieldsExpired`: a hash has ended with its last fields. */
  readonly kind: 'created' | 'changed' | 'removed' | 'expired' | 'fieldsExpired';
  readonly key: string;
  readonly type: ValueType;
}

/** It follows the changes that the command has made. */
export interface ExecutedCommand {
  readonly kind: 'command';
  readonly command: Command;
  readonly args: readonly string[];
  /** Null for a read. */
  readonly reply: Reply;
}

export type Effect =
  | KeyChange
  | ExecutedCommand
  | { readonly kind: 'cleared' }
  | { readonly kind: 'streamEvent'; readonly name: string; readonly key: string }
  | { readonly kind: 'message'; readonly message: ChannelMessage };

export class Effects {
  /** Undefined while the log is replayed at a start: nothing is kept then. */
  listener: ((effects: readonly Effect[]) => void) | undefined;
  /** Whether the store adds commands and changes of keys. Only while a client of this replica needs them. */
  recordsKeys = false;
  #gathered: Effect[] = [];
  /** So many are of a write that has ended and is being answered. */
  #kept = 0;

  /** Of the present command, so far. */
  get gathered(): readonly Effect[] {
    return this.#gathered;
  }

  add(effect: Effect): void {
    if (this.listener === undefined) return;
    // Notifications need only the replies of writes. Those of a script's reads may point into large values.
    const isRead = effect.kind === 'command' && effect.command.access === 'read';
    this.#gathered.push(isRead ? { ...effect, reply: null } : effect);
  }

  addMessage(message: ChannelMessage): void {
    this.add({ kind: 'message', message });
  }

  /** A keyspace notification that does not follow from the command alone. */
  addStreamEvent(name: string, key: string): void {
    if (this.recordsKeys) this.add({ kind: 'streamEvent', name, key });
  }

  /** For `dropFrom`. */
  mark(): number {
    return this.#gathered.length;
  }

  /** What was done since the mark has been undone. */
  dropFrom(mark: number): void {
    this.#gathered.length = mark;
  }

  /** A write has ended. Its effects stay until `release`, also if whoever gets its reply reads the store. */
  keep(): void {
    this.#kept = this.#gathered.length;
  }

  /** Nobody releases what reads have left. */
  dropReads(): void {
    this.dropFrom(this.#kept);
  }

  /** A command of the log has ended, and its client has the reply. */
  release(): void {
    if (this.#gathered.length === 0) return;
    const effects = this.#gathered;
    this.#gathered = [];
    this.#kept = 0;
    this.listener?.(effects);
  }
}
