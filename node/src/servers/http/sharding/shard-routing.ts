/**
 * Decides whether an HTTP request is served here, redirected, or held while a range changes hands. The state
 * machine has the last word on keys. It does not see watches or the range of a listing.
 */
import { InvalidInput } from '../../../../lib/errors.ts';
import { ALL_SLOTS, containsSlot, type SlotRange } from '../../../../lib/sharding/ownership.ts';
import { NotOwned, SPLIT_PENDING } from '../../../kv/sharding/refusals.ts';
import { slotOfRequest } from '../../../kv/execution/request-slot.ts';
import { keySlot } from '../../../../lib/redis/key-slot.ts';
import { Failure, type Outcome, type ReplicationApi } from '../../../replica/replica-api.ts';
import type { ShardDirectory } from '../../../sharding/shard-directory.ts';
import { failed, invalidInput, type Problem, ProblemReply } from '../transport/problem.ts';
import type { Scope } from './scope.ts';
import { movedTo, rangeRequired } from './shard-problems.ts';

export interface HttpSharding {
  readonly replication: Pick<ReplicationApi, 'ownership' | 'target' | 'isSplitPending' | 'onOwnershipChange'>;
  readonly directory: Pick<ShardDirectory, 'shards' | 'ownerOf'>;
}

/** The keys of a listing or a watch. */
export interface Selection extends Scope {
  readonly database: number;
  readonly key: string;
  readonly isPrefix: boolean;
}

/** The request is tried again, and fails in this way only when its time is up. */
export const UNROUTABLE = new Failure(
  'notDone',
  'a split has not finished, or the shard that serves this request cannot be reached',
);
const UNJOINED = new Failure(
  'notDone',
  'this shard was restored or recovered, and serves no keys until paxosctl shards join has run',
);

/** Matches a prefix that determines the hash slot of its keys. */
const HASH_TAG = /^[^{]*\{[^}]+\}/;

const UNSHARDED: HttpSharding = {
  replication: { ownership: null, target: null, isSplitPending: false, onOwnershipChange: () => undefined },
  directory: { shards: [], ownerOf: () => undefined },
};

export class ShardRouting {
  readonly #replication: HttpSharding['replication'];
  readonly #directory: HttpSharding['directory'];

  constructor({ replication, directory }: HttpSharding = UNSHARDED) {
    this.#replication = replication;
    this.#directory = directory;
  }

  get isSharded(): boolean {
    return this.#own() !== null;
  }

  #own(): { readonly shard: number; readonly slots: SlotRange } | null {
    return this.#replication.ownership ?? this.#replication.target;
  }

  onChange(listener: () => void): void {
    this.#replication.onOwnershipChange(listener);
  }

  /** Returns the outcome of a request that must not be passed to the replica now. */
  intercept(code: number, args: readonly string[]): Outcome | undefined {
    if (!this.isSharded) return undefined;
    const slot = slotOfRequest(code, args);
    if (typeof slot === 'number' && this.#isForeign(slot)) return this.#redirect(slot);
    return this.#replication.target === null ? undefined : UNROUTABLE;
  }

  /** Replaces a refusal of the state machine with a redirection, or with `UNROUTABLE`. */
  translate(outcome: Outcome): Outcome {
    if (outcome instanceof NotOwned) return this.#redirect(outcome.slot);
    return outcome === SPLIT_PENDING ? UNROUTABLE : outcome;
  }

  /** Returns the redirection for a hash slot that this shard will never serve. It needs no quorum. */
  redirectionOf(slot: number | undefined): Problem | undefined {
    return slot !== undefined && this.#isForeign(slot) ? problemOf(this.#redirect(slot)) : undefined;
  }

  /** Returns the hash slots that a selection covers, unless it is a prefix that may be in any of them. */
  slotsOf(selection: Selection): SlotRange | undefined {
    const { database, key, isPrefix } = selection;
    if (database === 0 && isPrefix && !HASH_TAG.test(key)) return this.rangeOf(selection);
    // The shard that owns hash slot 0 has all other databases.
    const slot = database === 0 ? keySlot(key) : 0;
    return this.rangeOf(selection) ?? { first: slot, last: slot };
  }

  rangeOf({ shard, slots }: Scope): SlotRange | undefined {
    return slots ?? this.#directory.shards.find((view) => view.shard === shard)?.slots;
  }

  /** Returns why this replica's present state does not hold all keys of a selection. */
  refusalOf(selection: Selection): Problem | undefined {
    const { ownership } = this.#replication;
    if (selection.shard !== undefined && this.rangeOf(selection) === undefined)
      return invalidInput(new InvalidInput('shard', selection.shard, 'must be a shard of this cluster'));
    if (ownership === null) return this.isSharded ? failed(UNROUTABLE) : undefined;
    if (ownership.needsJoin && selection.database === 0) return failed(UNJOINED);
    const slots = this.slotsOf(selection);
    if (slots !== undefined && !containsSlot(ownership.slots, slots.first))
      return problemOf(this.#redirect(slots.first));
    if (slots !== undefined && slots.last <= ownership.slots.last) return undefined;
    const parts = this.#divide(slots ?? ALL_SLOTS);
    // The directory shows a step only when its slot of the log is complete.
    return parts.length > (slots === undefined ? 0 : 1) ? rangeRequired(parts) : failed(UNROUTABLE);
  }

  #divide({ first, last }: SlotRange): SlotRange[] {
    return this.#directory.shards
      .map(({ slots }) => ({ first: Math.max(first, slots.first), last: Math.min(last, slots.last) }))
      .filter((part) => part.first <= part.last);
  }

  /** Only the range of a pending split can return, so even a lagging replica may redirect all others. */
  #isForeign(slot: number): boolean {
    const own = this.#own();
    return own !== null && !containsSlot(own.slots, slot) && !this.#replication.isSplitPending;
  }

  #redirect(slot: number): ProblemReply | Failure {
    if (this.#replication.ownership?.needsJoin === true) return UNJOINED;
    const owner = this.#directory.ownerOf(slot);
    const problem = owner === undefined || owner.shard === this.#own()?.shard ? undefined : movedTo(owner);
    return problem === undefined ? UNROUTABLE : new ProblemReply(problem);
  }
}

function problemOf(outcome: ProblemReply | Failure): Problem {
  return outcome instanceof Failure ? failed(outcome) : outcome.problem;
}
