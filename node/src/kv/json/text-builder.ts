/** Joins the parts of a document or a reply within the budgets. */
import { COST } from '../work/long-work.ts';
import type { Effort } from '../work/effort.ts';
import { limitError } from '../../../lib/redis/reply.ts';
import { LONG_STRING_BYTES_MAX } from '../limits.ts';
import { detached } from '../lua/shared-strings.ts';
import { RefusedCommand } from '../refused-command.ts';

/** Parts are joined in groups, because a short part takes far more memory than its bytes. */
const PARTS_MAX = 1024;
const PART_COST = COST.read / 4;

const TOO_LONG = new RefusedCommand(
  limitError(
    `ERR the JSON text is too long: the limit is ${LONG_STRING_BYTES_MAX} bytes; select fewer values`,
  ),
);

export class TextBuilder {
  readonly #effort: Effort;
  readonly #groups: string[] = [];
  #parts: string[] = [];
  #length = 0;

  constructor(effort: Effort) {
    this.#effort = effort;
  }

  add(part: string): void {
    if (part === '') return;
    this.#length += part.length;
    if (this.#length > LONG_STRING_BYTES_MAX) throw TOO_LONG;
    this.#effort.hold(part.length);
    this.#effort.spend(PART_COST + part.length * COST.byte);
    if (this.#parts.push(part) < PARTS_MAX) return;
    this.#groups.push(this.#parts.join(''));
    this.#parts = [];
  }

  /** The text remains held, and shares no memory with its parts. */
  finish(): string {
    const parts = this.#groups.concat(this.#parts);
    return parts.length === 1 ? detached(parts[0] as string) : parts.join('');
  }
}

/** Copies a slice of a document, which would otherwise keep the whole document in memory. */
export function copyOf(slice: string, effort: Effort): string {
  effort.hold(slice.length);
  effort.spend(slice.length * COST.byte);
  return detached(slice);
}
