/** Follows the database of a connection through its commands and replies, so that a new one can select it. */
import type { Reply } from './typed-reply.ts';

export class SelectedDatabase {
  index = 0;
  /** For each command of the open transaction, the database that it selects, if any. */
  #queued: (number | undefined)[] = [];

  /** `reply` is the first reply to the command. */
  note([name = '', argument]: readonly string[], reply: Reply): void {
    const command = name.toLowerCase();
    const selected = command === 'select' ? Number(argument) : undefined;
    if (command === 'exec' && 'items' in reply) {
      for (const [position, item] of reply.items.entries())
        if (item.type === 'status') this.index = this.#queued[position] ?? this.index;
    }
    if (reply.type !== 'status') return;
    if (reply.text === 'QUEUED') this.#queued.push(selected);
    else if (command === 'multi') this.#queued = [];
    else this.index = command === 'reset' ? 0 : (selected ?? this.index);
  }
}
