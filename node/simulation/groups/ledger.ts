/**
 * Checks what clients have seen of one list, to which each write appends a unique token. The reply to a write
 * is the token's position, so the order of all writes is known without looking into a log.
 *
 * A forced promotion begins a new *branch* of the history. Each branch must be linearizable by itself.
 */
import { Violation } from '../violation.ts';

/** The length that each branch was known to have when a request was first sent. */
export type Lengths = readonly number[];

export class Ledger {
  /** The tokens of each branch. A position that no client has seen is a hole. */
  readonly #branches: (string | undefined)[][] = [];
  readonly #refused = new Set<string>();
  readonly #acknowledged: { readonly token: string; readonly branch: number; readonly atMs: number }[] = [];

  get lengths(): Lengths {
    return this.#branches.map((tokens) => tokens.length);
  }

  /** `position` counts from 1. `atMs` is the latest time that any clock shows. */
  acknowledge(branch: number, token: string, position: number, before: Lengths, atMs: number): void {
    const least = before[branch] ?? 0;
    if (!(position > least))
      throw new Violation(`AcknowledgedIsKept: ${token} became write ${position}, after ${least} were seen`);
    this.#place(branch, token, position - 1);
    this.#acknowledged.push({ token, branch, atMs });
  }

  refuse(token: string): void {
    this.#refused.add(token);
    if (this.#branches.some((tokens) => tokens.includes(token))) throw executedAnyway(token);
  }

  /** A stale read has no `before`. */
  read(branch: number, tokens: readonly string[], before: Lengths = []): void {
    const least = before[branch] ?? 0;
    if (tokens.length < least)
      throw new Violation(`RealTime: a read returned ${tokens.length} writes, after ${least} were seen`);
    for (const [index, token] of tokens.entries()) this.#place(branch, token, index);
  }

  /** Returns the number of acknowledged writes that `branch` has lost. It must have been read before. */
  checkPromotion(branch: number, completeThroughMs: number): number {
    const kept = new Set(this.#branches[branch]);
    const lost = this.#acknowledged.filter((write) => write.branch === branch - 1 && !kept.has(write.token));
    const early = lost.find(({ atMs }) => atMs < completeThroughMs);
    if (early === undefined) return lost.length;
    throw new Violation(
      `PromotionIsComplete: ${early.token} is lost, but was acknowledged ${completeThroughMs - early.atMs} ms before the reported time`,
    );
  }

  #place(branch: number, token: string, index: number): void {
    const tokens = (this.#branches[branch] ??= []);
    const known = tokens[index];
    if (known === token) return;
    if (known !== undefined)
      throw new Violation(`AcknowledgedIsKept: write ${index + 1} was ${known}, and is now ${token}`);
    if (tokens.includes(token)) throw new Violation(`ExactlyOnce: ${token} was written twice`);
    if (this.#refused.has(token)) throw executedAnyway(token);
    tokens[index] = token;
  }
}

function executedAnyway(token: string): Violation {
  return new Violation(`NotDoneMeansNotDone: ${token} was refused, but has been written`);
}
