/** The lines of a trace, and their text in TLA+. `spec/traces/TraceValidation.tla` defines what they mean. */
import { type Ballot, type ReplicaId, type Slot } from '../../src/paxos/ballot.ts';
import type { Entry, Value } from '../../src/paxos/entry.ts';

/** An array is a tuple. Ids get their numbers when the trace is complete, because these keep their order. */
export type Term =
  | number
  | boolean
  | Ballot
  | { readonly id: ReplicaId }
  | { readonly set: readonly Term[] }
  | readonly Term[];

export interface Line {
  /** The name of an action of the specification, or of a check. */
  readonly action: string;
  readonly replica: ReplicaId;
  args: readonly Term[];
  /** The replica's promise, chosen mark and own mark afterwards. The last line of each step has them. */
  after?: readonly [promised: Ballot, chosen: Slot, acceptedThrough: Slot];
}

export interface SpecTrace {
  /** The number of replica ids. */
  readonly replicas: number;
  /** The first configuration and each line, in TLA+. */
  readonly founding: string;
  readonly lines: readonly string[];
}

/** The specification packs a round and an id into one number. */
const IDS_PER_ROUND = 100;

/**
 * Names values as the specification does: a batch of commands by the ballot and slot where it first appeared.
 */
export class ValueNames {
  readonly #batches = new Map<string, Term>();

  /** Returns the tuple of the entry's ballot and value. */
  entry(entry: Entry): Term {
    return [entry.ballot, this.value(entry)];
  }

  value({ ballot, slot, value }: Entry): Term {
    if (value.kind !== 'commands') return plainValue(value);
    const key = Buffer.from(value.bytes).toString('latin1');
    const name = this.#batches.get(key) ?? [ballot, slot];
    this.#batches.set(key, name);
    return name;
  }
}

function plainValue(value: Exclude<Value, { kind: 'commands' }>): Term {
  if (value.kind === 'noop') return [];
  const { alpha, members, removed } = value.configuration;
  const voters = members.filter(({ voter }) => voter).map(({ id }) => ({ id }));
  return [alpha, { set: voters }, { set: removed.map((id) => ({ id })) }];
}

function roundsIn(term: Term): number[] {
  if (typeof term !== 'object' || 'id' in term) return [];
  if ('round' in term) return [term.round];
  return ('set' in term ? term.set : term).flatMap(roundsIn);
}

/** `ids` has every replica that has run. */
export function renderTrace(founding: Term, lines: readonly Line[], ids: Iterable<ReplicaId>): SpecTrace {
  const numbers = new Map([...ids].toSorted((a, b) => a - b).map((id, index) => [id, index + 1]));
  // The integers of TLC have 32 bits, and only the order of the rounds matters.
  const rounds = new Set([0, ...lines.flatMap(({ after = [], args }) => roundsIn([after, ...args]))]);
  const ranks = new Map([...rounds].toSorted((a, b) => a - b).map((round, rank) => [round, rank]));
  const ballot = ({ round, replica }: Ballot): number =>
    round === 0 ? 0 : (ranks.get(round) ?? 0) * IDS_PER_ROUND + (numbers.get(replica) ?? 0);
  const text = (term: Term): string => {
    if (typeof term === 'number') return String(term);
    if (typeof term === 'boolean') return term ? 'TRUE' : 'FALSE';
    if ('id' in term) return String(numbers.get(term.id) ?? 0);
    if ('set' in term) return `{${term.set.map(text).join(',')}}`;
    if ('round' in term) return String(ballot(term));
    return `<<${term.map(text).join(',')}>>`;
  };
  return {
    replicas: numbers.size,
    founding: text(founding),
    lines: lines.map(
      ({ action, replica, after = [], args }) =>
        `<<"${action}",${[{ id: replica }, after, ...args].map(text).join(',')}>>`,
    ),
  };
}
