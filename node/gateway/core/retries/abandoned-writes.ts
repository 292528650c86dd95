/** The writes whose clients have stopped waiting, and may send them again. Each refuses at most one request. */

export interface AbandonedWrite {
  readonly host: string;
  readonly digest: string;
  /** The user and the database. Undefined if they are unknown. */
  readonly caller: string | undefined;
  /** False while it may turn out that the write has not run, or that its client has the reply. */
  isDecided: boolean;
  expiresAtMs: number;
}

export class AbandonedWrites {
  readonly #lifetimeMs: number;
  readonly #countMax: number;
  /** In the order of their expiry. */
  readonly #all = new Set<AbandonedWrite>();
  readonly #byDigest = new Map<string, AbandonedWrite[]>();
  readonly #countsByHost = new Map<string, number>();
  #nowMs = 0;

  constructor(lifetimeMs: number, countMax: number) {
    this.#lifetimeMs = lifetimeMs;
    this.#countMax = countMax;
  }

  get size(): number {
    return this.#all.size;
  }

  /** The number of writes that may still be added. */
  get room(): number {
    return this.#countMax - this.#all.size;
  }

  hasHost(host: string): boolean {
    return this.#countsByHost.size > 0 && this.#countsByHost.has(host);
  }

  hasDigest(digest: string): boolean {
    return this.#byDigest.has(digest);
  }

  add(host: string, digest: string, caller: string | undefined): AbandonedWrite {
    const write = { host, digest, caller, isDecided: false, expiresAtMs: this.#nowMs + this.#lifetimeMs };
    this.#all.add(write);
    const others = this.#byDigest.get(digest);
    if (others === undefined) this.#byDigest.set(digest, [write]);
    else others.push(write);
    this.#countsByHost.set(host, (this.#countsByHost.get(host) ?? 0) + 1);
    return write;
  }

  /** Returns a write that a request may repeat, if possible a decided one. */
  find(digest: string, caller: string): AbandonedWrite | undefined {
    let undecided: AbandonedWrite | undefined;
    for (const write of this.#byDigest.get(digest) ?? []) {
      if ((write.caller ?? caller) !== caller) continue;
      if (write.isDecided) return write;
      undecided = write;
    }
    return undecided;
  }

  /** Records that the write has run or may have, and that its client does not know. */
  keep(write: AbandonedWrite): void {
    if (!this.#all.delete(write)) return;
    write.isDecided = true;
    write.expiresAtMs = this.#nowMs + this.#lifetimeMs;
    this.#all.add(write);
  }

  remove(write: AbandonedWrite): void {
    if (!this.#all.delete(write)) return;
    const { digest, host } = write;
    const same = this.#byDigest.get(digest) as AbandonedWrite[];
    if (same.length === 1) this.#byDigest.delete(digest);
    else same.splice(same.indexOf(write), 1);
    const count = (this.#countsByHost.get(host) as number) - 1;
    if (count === 0) this.#countsByHost.delete(host);
    else this.#countsByHost.set(host, count);
  }

  /** Call this only for time with a quorum, because clients go on retrying throughout an outage. */
  tick(elapsedMs: number): void {
    this.#nowMs += elapsedMs;
    for (const write of this.#all) {
      if (write.expiresAtMs > this.#nowMs) return;
      // A retry must not wait for ever for a connection that has stalled.
      if (write.isDecided) this.remove(write);
      else this.keep(write);
    }
  }
}
