/** Looks up the members of an object by name, for operations that need all of them. */
import { hash } from 'node:crypto';
import { HEAP_BYTES } from '../work/budgets.ts';
import { COST, type Steps } from '../work/long-work.ts';
import type { Effort } from '../work/effort.ts';
import { Children, type JsonNode, nameOf, NODE_BYTES } from './nodes.ts';

/** V8 hashes a long string by its length alone, so a map of many long names would take quadratic time. */
const PLAIN_KEY_BYTES_MAX = 1024;

/** The memory of a name in a set or a map, beyond its bytes. */
export const NAME_BYTES = 2 * HEAP_BYTES.text;

/** Returns a key for a `Map` or a `Set`. The character before a digest cannot occur in a string of bytes. */
export function mapKeyOf(text: string): string {
  return text.length <= PLAIN_KEY_BYTES_MAX ? text : `\u0100${hash('sha256', text, 'base64')}`;
}

export class MemberTable {
  readonly #members = new Map<string, JsonNode>();
  readonly #effort: Effort;
  #heldBytes = 0;

  constructor(effort: Effort) {
    this.#effort = effort;
  }

  /** A repeated name keeps its first position and its last value. */
  static *of(object: JsonNode, effort: Effort): Steps<MemberTable> {
    const table = new MemberTable(effort);
    const members = new Children(object, effort);
    while (members.next() ?? (yield* members.resume())) {
      effort.hold(NAME_BYTES + NODE_BYTES);
      table.#heldBytes += NAME_BYTES + NODE_BYTES;
      table.#members.set(table.#keyOf(members.node), members.node);
    }
    return table;
  }

  /** Removes and returns the member that has the name of a member of another object. */
  take(namesake: JsonNode): JsonNode | undefined {
    const key = this.#keyOf(namesake);
    const member = this.#members.get(key);
    this.#members.delete(key);
    return member;
  }

  remaining(): Iterable<JsonNode> {
    return this.#members.values();
  }

  release(): void {
    this.#effort.release(this.#heldBytes);
  }

  #keyOf(member: JsonNode): string {
    const name = nameOf(member);
    this.#effort.spend(COST.read + name.length * COST.hashedByte);
    return mapKeyOf(name);
  }
}
