/**
 * Crash points between the parts of a step: just after sending a frame that claims something is on disk,
 * after a write that is not yet synced, and after a sync whose completion has not been reported. Crashing at
 * these points shows whether the parts are in the right order.
 */
import type { Random } from '../random.ts';

/** Maps the first byte of a frame to its kind. */
const FRAMES = new Map([
  [3, 'prepare'],
  [4, 'promise'],
  [6, 'accept'],
  [7, 'accepted'],
  [8, 'heartbeat'],
  [9, 'heartbeatReply'],
] as const);

export type SentKind = typeof FRAMES extends Map<number, infer Kind> ? Kind : never;
/** The steps in the life of a file with cold values. */
const RUN_MOMENTS = ['run created', 'run written', 'run synced', 'run removed'] as const;
const DISK_MOMENTS = ['written', 'synced', ...RUN_MOMENTS] as const;

export type DiskMoment = (typeof DISK_MOMENTS)[number];
export type MomentKind = SentKind | DiskMoment;

export interface Moment {
  readonly kind: MomentKind;
  /** The number of events of this kind to skip first. */
  readonly after: number;
}

/**
 * Triggers on the first of the rare frames but skips some of the frequent ones, so that all of them are
 * covered.
 */
export function drawMoment(random: Random): Moment {
  const kind = random.pick([
    'prepare',
    'promise',
    'accept',
    'accepted',
    'accepted',
    'heartbeat',
    'heartbeatReply',
    'written',
    'synced',
    random.pick(RUN_MOMENTS),
    random.pick(RUN_MOMENTS),
  ] as const);
  const rare = kind === 'prepare' || kind === 'promise';
  return { kind, after: rare ? 0 : random.integer(0, random.pick([0, 5, 50])) };
}

export function isOnDisk({ kind }: Moment): boolean {
  return DISK_MOMENTS.some((each) => each === kind);
}

/** Undefined for frames that claim nothing about the disk. */
export function sentKind(frame: Uint8Array): SentKind | undefined {
  return FRAMES.get(frame[0] as 3);
}

/** Waits for a moment, and then calls its callback once. */
export class Trigger {
  readonly #kind: MomentKind;
  readonly #call: () => void;
  #left: number;

  constructor(moment: Moment, call: () => void) {
    this.#kind = moment.kind;
    this.#left = moment.after;
    this.#call = call;
  }

  /** Records an event of this kind. Returns true if it was the awaited moment. */
  note(kind: MomentKind): boolean {
    if (kind !== this.#kind || this.#left < 0) return false;
    this.#left -= 1;
    if (this.#left >= 0) return false;
    this.#call();
    return true;
  }
}
