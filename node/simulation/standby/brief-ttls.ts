/** A client whose TTLs come and go, so that one is often set between a replicator's observation and its `give`. */
import { Violation } from '../violation.ts';
import { call } from '../clients/collection-calls.ts';
import type { Call } from '../clients/session-client.ts';
import { ACCIDENT_AHEAD_MS } from '../groups/clock-accident.ts';
import type { Group } from '../groups/group.ts';
import type { World } from '../groups/world.ts';
import type { Random } from '../random.ts';
import type { Lineage } from './lineage.ts';

const GAP_MEAN_MS = 8;
const TTL_MS = 5;
/** That outlasts two switchovers. More writes would only trim logs, and force new seeds. */
const WRITES_MAX = 40;

export class BriefTtls {
  readonly #random: Random;
  readonly #world: World;
  readonly #groups: Lineage;
  #writes = 0;

  constructor(random: Random, world: World, groups: Lineage) {
    this.#random = random;
    this.#world = world;
    this.#groups = groups;
  }

  /** First deletes the keys of other clients, whose TTLs may be long. */
  start(): void {
    this.#send(call('FLUSHALL'));
  }

  /** Must be called after each step of the group. */
  check({ name, status }: Group): void {
    if (status?.role !== 'giving' || status.handover === null) return;
    const leadMs = (this.#groups.byId(status.handover.to).status?.timeMs ?? 0) - status.timeMs;
    if (leadMs < ACCIDENT_AHEAD_MS / 2) return;
    if (status.hasTtls === true)
      throw new Violation(
        `LockLastsItsTime: ${name} has given a TTL to a standby that is ${leadMs} ms ahead`,
      );
    this.#world.count('given to a standby that is far ahead');
  }

  #send(request: Call): void {
    const { primary } = this.#groups;
    const machine = primary && this.#random.pick(primary.machines);
    if (primary !== undefined && machine?.replica !== undefined)
      this.#groups.connect(primary, machine, machine.replica).send('write', request, () => undefined);
    this.#writes += 1;
    if (this.#writes === WRITES_MAX) return;
    this.#world.time.schedule(this.#random.exponential(GAP_MEAN_MS), () =>
      this.#send(call('SET', 'brief', '', 'PX', String(TTL_MS))),
    );
  }
}
