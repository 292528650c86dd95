/** The nodes, the scheduler and the PersistentVolumes of a simulated world. */
import type { ObservedInfrastructure, ReclaimableVolume } from '../src/plan/observed.ts';

interface WorldNode {
  /** Undefined while it is down. */
  readySinceMs: number | undefined;
  /** The scheduler finds no room on it, which the operator cannot see. */
  full?: boolean;
}

/** The nodes `a`, `A`, `ä` and `Ä` share a zone. */
function zoneOf(node: string | undefined): string | undefined {
  return node?.toLowerCase().normalize('NFD')[0];
}

export class WorldNodes {
  /** Without any, the pods need no node. */
  readonly byName = new Map<string, WorldNode>();
  readonly #volumes = new Map<string, ReclaimableVolume>();
  /** Whether a volume stays on the node of its first pod. */
  localVolumes = true;
  /** The letters of the zones that the StorageClass allows, which the operator cannot see. */
  volumeZones: string | undefined;
  /** A node that the operator's cached list lacks. */
  unlisted: string | undefined;
  /** With 1, the pods have a required anti-affinity. */
  podsPerNodeMax = Infinity;
  forbidden = false;
  /** Whether volumes are provisioned dynamically. */
  provisions = true;

  isDown(name: string | undefined): boolean {
    return name !== undefined && this.byName.get(name)?.readySinceMs === undefined;
  }

  /** Chooses the node and zone with the fewest pods among those that can mount the volume. */
  schedule(volumeNode: string | undefined, occupied: readonly (string | undefined)[]): string | undefined {
    const load = (name: string): number =>
      occupied.filter((node) => node === name).length +
      occupied.filter((node) => zoneOf(node) === zoneOf(name)).length;
    return [...this.byName]
      .flatMap(([name, { full }]) => (full === true || this.isDown(name) ? [] : [name]))
      .filter((name) => occupied.filter((node) => node === name).length < this.podsPerNodeMax)
      .filter((name) => !this.localVolumes || name === (volumeNode ?? name))
      .filter((name) => this.volumeZones?.includes(zoneOf(name) ?? '') ?? true)
      .toSorted((left, right) => load(left) - load(right))[0];
  }

  volume(name: string): ReclaimableVolume {
    return this.#volumes.get(name) ?? { name, uid: name, policy: 'Delete', originalPolicy: undefined };
  }

  setVolume(volume: ReclaimableVolume): void {
    this.#volumes.set(volume.name, volume);
  }

  get retained(): string[] {
    return [...this.#volumes.values()].filter(({ policy }) => policy === 'Retain').map(({ name }) => name);
  }

  observe(volume: string | undefined): ObservedInfrastructure {
    if (this.forbidden) return { forbidden: true };
    return {
      forbidden: false,
      nodes: [...this.byName]
        .filter(([name]) => name !== this.unlisted)
        .map(([name, { readySinceMs }]) => ({
          name,
          zone: zoneOf(name),
          readySinceMs,
          eligible: true,
        })),
      volume: volume === undefined ? undefined : this.volume(volume),
    };
  }
}
