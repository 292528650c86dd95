/** Leaves out the remembered IDMP messages of a stream whose names are too long for the cluster. */
import { NAME_BYTES_MAX } from '../../src/kv/collections/stream/stream-producers.ts';

const WARNING = `remembered IDMP messages are left out if their producer ID or idempotent ID has more than ${NAME_BYTES_MAX} bytes: use a hash of such an ID`;

export class LongMessages {
  readonly #warn: (message: string) => void;
  #hasWarned = false;

  /** `warn` is called at most once. */
  constructor(warn: (message: string) => void) {
    this.#warn = warn;
  }

  /** Takes a command without its key. */
  leavesOut(step: readonly string[]): boolean {
    if (step[0] !== 'XIDMPRECORD' || step.every(({ length }) => length <= NAME_BYTES_MAX)) return false;
    if (!this.#hasWarned) this.#warn(WARNING);
    this.#hasWarned = true;
    return true;
  }
}
