/**
 * The members of a small sorted set, packed into the value of its record. They are kept as one string,
 * because most commands touch only a few of them.
 *
 *     number of members 1 · each member, then its score, in the order of score and member
 *
 * The member and the score each have a one-byte length prefix.
 */
import type { ElementMeter } from '../../metering/element-meter.ts';
import { isEntryAt, withLength } from '../../pages/entry-text.ts';
import { compareScoreIn, scoreBytes, scoreIn, shortScoreBytes } from './score-bytes.ts';
import { compareTexts, type ScoredMember, type SortedMembers } from './sorted-members.ts';

export class FewMembers implements SortedMembers {
  length: number;
  /** The packed members, without the leading count. */
  #text: string;
  readonly #meter: ElementMeter;

  /** Takes the result of `pack`. */
  constructor(meter: ElementMeter, packed = '\0') {
    this.#meter = meter;
    this.length = packed.charCodeAt(0);
    this.#text = packed.slice(1);
  }

  pack(): string {
    return String.fromCharCode(this.length) + this.#text;
  }

  scoreOf(member: string): number | undefined {
    const at = this.#find(member);
    return at < 0 ? undefined : this.#scoreAt(at);
  }

  countBelow(score: number, orEqual: boolean): number {
    const wanted = scoreBytes(score);
    let count = 0;
    for (let at = 0; count < this.length; at = this.#endOf(at), count += 1) {
      const order = compareScoreIn(this.#text, at + 1 + this.#text.charCodeAt(at), wanted);
      if (order > 0 || (order === 0 && !orEqual)) break;
    }
    return count;
  }

  positionOf({ member }: ScoredMember): number {
    let position = 0;
    for (let at = 0; !isEntryAt(this.#text, at, member); at = this.#endOf(at)) position += 1;
    return position;
  }

  at(position: number): ScoredMember {
    return this.slice(position, position + 1)[0] as ScoredMember;
  }

  compareAt(position: number, member: string): number {
    return compareTexts(this.#memberAt(this.#startOf(position)), member);
  }

  slice(from: number, to: number): ScoredMember[] {
    const found: ScoredMember[] = [];
    for (let at = this.#startOf(from); found.length < to - from; at = this.#endOf(at)) {
      found.push({ member: this.#memberAt(at), score: this.#scoreAt(at) });
    }
    return found;
  }

  names(from: number, to: number): string[] {
    const found: string[] = [];
    for (let at = this.#startOf(from); found.length < to - from; at = this.#endOf(at))
      found.push(this.#memberAt(at));
    return found;
  }

  from(position: number, direction: 1 | -1): ScoredMember[] {
    return direction === 1 ? this.slice(position, this.length) : this.slice(0, position + 1).toReversed();
  }

  put(entry: ScoredMember, before: number | undefined): void {
    if (before !== undefined) this.remove(entry);
    const { member, score } = entry;
    const wanted = scoreBytes(score);
    const text = this.#text;
    this.#meter.skipped(2 * this.length);
    this.#meter.copied(text.length);
    let at = 0;
    while (at < text.length) {
      const scoreAt = at + 1 + text.charCodeAt(at);
      const order = compareScoreIn(text, scoreAt, wanted);
      if (order > 0 || (order === 0 && this.#memberAt(at) > member)) break;
      at = scoreAt + 1 + text.charCodeAt(scoreAt);
    }
    this.#text = text.slice(0, at) + withLength(member) + withLength(shortScoreBytes(score)) + text.slice(at);
    this.length += 1;
  }

  remove({ member }: ScoredMember): void {
    const at = this.#find(member);
    this.#text = this.#text.slice(0, at) + this.#text.slice(this.#endOf(at));
    this.length -= 1;
  }

  removeRange(from: number, to: number): void {
    this.#text = this.#text.slice(0, this.#startOf(from)) + this.#text.slice(this.#startOf(to));
    this.length -= to - from;
  }

  /** Returns the offset of a member in the text, or −1 if it is missing. */
  #find(member: string): number {
    this.#meter.skipped(this.length, member.length);
    const text = this.#text;
    for (let at = 0; at < text.length; at = this.#endOf(at)) if (isEntryAt(text, at, member)) return at;
    return -1;
  }

  #startOf(position: number): number {
    this.#meter.skipped(position);
    let at = 0;
    for (let index = 0; index < position; index += 1) at = this.#endOf(at);
    return at;
  }

  #endOf(start: number): number {
    const scoreAt = start + 1 + this.#text.charCodeAt(start);
    return scoreAt + 1 + this.#text.charCodeAt(scoreAt);
  }

  #memberAt(start: number): string {
    return this.#text.slice(start + 1, start + 1 + this.#text.charCodeAt(start));
  }

  #scoreAt(start: number): number {
    const scoreAt = start + 1 + this.#text.charCodeAt(start);
    return scoreIn(this.#text, this.#text.charCodeAt(scoreAt), scoreAt + 1);
  }
}
