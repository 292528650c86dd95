/**
 * Makes a divided read atomic (invariant DividedReadIsAtomic). It notes the revision of each hash slot, reads the
 * slots, and then asks whether any key has changed since. If none has, all values existed together when the last
 * one had been read. Otherwise, it reads the changed slots again, and asks again.
 */
import { endOfLine, numberAt } from '../reply-scanner.ts';
import type { SlotCommand } from './command-keys.ts';

/** Keys that change in each of these attempts would probably keep the read waiting for as long as they are busy. */
const ATTEMPTS_MAX = 16;
/** No key has been written after this revision. */
const NEVER = Number.MAX_SAFE_INTEGER;

/** What has to be sent for one hash slot. */
export interface Query {
  readonly slot: number;
  readonly text: string;
  /** False for `PXKV.REVISION`, whose reply goes to `note`. */
  readonly isRead: boolean;
}

interface Observed {
  readonly command: SlotCommand;
  revision: number;
  existingKeys: number;
}

export class ReadConfirmation {
  readonly #slots: ReadonlyMap<number, Observed>;
  /** The hash slots that were read in the last attempt. */
  #read: readonly Observed[];
  #changed: Observed[] = [];
  #isChecking = false;
  #attempts = 1;

  constructor(commands: readonly SlotCommand[]) {
    this.#read = commands.map((command) => ({ command, revision: NEVER, existingKeys: 0 }));
    this.#slots = new Map(this.#read.map((observed) => [observed.command.slot, observed]));
  }

  /** The queries for one hash slot run in their order. */
  first(): Query[] {
    return this.#read.flatMap((observed) => [revisionQuery(observed), readQuery(observed)]);
  }

  /** Takes a successful reply of `PXKV.REVISION`. */
  note(slot: number, reply: string): void {
    const observed = this.#slots.get(slot) as Observed;
    let at = 0;
    const next = (): number => numberAt(reply, (at = endOfLine(reply, at)));
    const [revision, existingKeys, isWritten] = [next(), next(), next()];
    if (this.#isChecking && (isWritten === 1 || existingKeys !== observed.existingKeys))
      this.#changed.push(observed);
    observed.revision = revision;
    observed.existingKeys = existingKeys;
  }

  /** Called when all queries are answered. Returns none once the read is confirmed, and undefined to give up. */
  next(): Query[] | undefined {
    this.#isChecking = !this.#isChecking;
    if (this.#isChecking) {
      // A slot that was read alone needs no check: it suffices that the others have stood still meanwhile.
      const alone = this.#read.length === 1 ? this.#read[0] : undefined;
      return Array.from(
        this.#slots.values().filter((observed) => observed !== alone),
        revisionQuery,
      );
    }
    if (this.#changed.length === 0) return [];
    if (this.#attempts === ATTEMPTS_MAX) return undefined;
    this.#attempts += 1;
    const unchecked = this.#read.length === 1 ? this.#read : [];
    this.#read = [...this.#changed, ...unchecked];
    this.#changed = [];
    return [...unchecked.map(revisionQuery), ...this.#read.map(readQuery)];
  }
}

function readQuery({ command: { slot, text } }: Observed): Query {
  return { slot, text, isRead: true };
}

function revisionQuery({ command: { slot, keyCount, keysText }, revision }: Observed): Query {
  const since = String(revision);
  const text = `*${keyCount + 2}\r\n$13\r\nPXKV.REVISION\r\n$${since.length}\r\n${since}\r\n${keysText}`;
  return { slot, text, isRead: false };
}
