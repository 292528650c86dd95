/** The conditions by which CLIENT KILL and CLIENT LIST select clients. */
import type { ClientHandle } from './client.ts';
import { ageSeconds, typeOf } from './client-line.ts';

/** A client must meet all conditions that are defined. */
export interface ClientFilter {
  readonly id?: number | undefined;
  readonly address?: string | undefined;
  readonly localAddress?: string | undefined;
  /** In lower case. */
  readonly type?: string | undefined;
  readonly user?: string | undefined;
  readonly ageSecondsMin?: number | undefined;
  /**
   * `redis`, `cluster` or `both`. Any of them omits a gateway's client while it uses another shard, which
   * lists it instead.
   */
  readonly ports?: string | undefined;
}

export function matches(filter: ClientFilter, handle: ClientHandle, nowMs: number): boolean {
  const { id, address, localAddress, type, user, ageSecondsMin, ports } = filter;
  const { client } = handle;
  const otherPort = client.isOnClusterPort ? 'redis' : 'cluster';
  return (
    (ports === undefined || (ports !== otherPort && !handle.isParked)) &&
    (id === undefined || id === client.id) &&
    (address === undefined || address === client.remoteAddress) &&
    (localAddress === undefined || localAddress === client.localAddress) &&
    (type === undefined || type === typeOf(client)) &&
    (user === undefined || user === client.login.user) &&
    (ageSecondsMin === undefined || ageSeconds(client, nowMs) >= ageSecondsMin)
  );
}

/** Returns the filter as pairs of a name and a value, for a query to another replica. */
export function filterWords(filter: ClientFilter): string[] {
  return Object.entries(filter).flatMap(([name, value]) =>
    value === undefined ? [] : [name, String(value)],
  );
}

export function filterOfWords(words: readonly string[]): ClientFilter {
  const valueOf = (name: keyof ClientFilter): string | undefined =>
    words.find((_, index) => index % 2 === 1 && words[index - 1] === name);
  const numberOf = (name: keyof ClientFilter): number | undefined => {
    const text = valueOf(name);
    return text === undefined ? undefined : Number(text);
  };
  return {
    id: numberOf('id'),
    address: valueOf('address'),
    localAddress: valueOf('localAddress'),
    type: valueOf('type'),
    user: valueOf('user'),
    ageSecondsMin: numberOf('ageSecondsMin'),
    ports: valueOf('ports'),
  };
}
