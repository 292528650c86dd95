import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Hello } from '../../link/hello.ts';
import { MemberAddresses } from './member-addresses.ts';
import type { ReplicaId } from '../../paxos/ballot.ts';
import type { Addresses, Configuration } from '../../paxos/configuration.ts';
import { peerText } from '../../../lib/net/peer-address.ts';

const SELF = 1;
const OTHER = 2;

function at(host: string, peerPort = 7_379): Addresses {
  return { host, peerPort, redisPort: 1, clusterPort: 2, httpPort: 3, adminPort: 4 };
}

/**
 * Returns the changes that the leader would make. `answering` says which process answers at each address, or
 * that a client port is open.
 */
function changes(
  before: Addresses,
  now: Addresses,
  answering: Readonly<Record<string, string>>,
  announces?: true,
): string[] {
  const moves: string[] = [];
  const warnings: string[] = [];
  let nowMs = 0;
  const configuration: Configuration = {
    version: 2,
    alpha: 2,
    removed: [],
    members: [
      { id: SELF, voter: true, addresses: at('leader') },
      { id: OTHER, voter: true, addresses: before },
    ],
  };
  const keeper = new MemberAddresses({
    self: SELF,
    peers: [],
    cluster: () => 'c1',
    configuration: () => configuration,
    mayConfigure: () => true,
    isUp: () => true,
    hello: () => ({ process: 'leading', addresses: at('leader') }),
    probe: (host, peerPort, done) => {
      const process = answering[peerText({ host, peerPort })];
      if (process === undefined) done(new Error('nobody'), undefined);
      else done(undefined, { sender: OTHER as ReplicaId, process } as Hello);
    },
    acceptsConnections: (host, port, done) => done(peerText({ host, peerPort: port }) in answering),
    redirect: () => {},
    move: (id, addresses) => moves.push(`${id} to ${peerText(addresses)} redis ${addresses.redisPort}`),
    observe: (event) => {
      if (event.kind === 'notice' && event.name === 'peer-unreachable') warnings.push(event.text);
    },
    clock: { nowMs: () => nowMs, clockMs: () => 0 },
  });
  keeper.note(OTHER, { process: 'new', addresses: now, announces });
  keeper.review();
  keeper.review();
  nowMs += 10_000;
  keeper.review();
  return [...new Set([...moves, ...warnings])];
}

test('a leader corrects the address of a member only when that very process answers at the new one alone', () => {
  assert.deepEqual(changes(at('a'), at('b'), { 'b:7379': 'new' }), ['2 to b:7379 redis 1']);
  const otherPort = { ...at('a'), redisPort: 9 };
  assert.deepEqual(changes(at('a'), otherPort, { 'a:7379': 'new' }), ['2 to a:7379 redis 9']);
  assert.deepEqual(changes(at('a'), at('a'), { 'a:7379': 'new' }), [], 'it has not moved');
  assert.deepEqual(changes(at('a'), at('b'), { 'a:7379': 'new', 'b:7379': 'new' }), [], 'both lead to it');
  assert.deepEqual(changes(at('a'), at('b'), { 'a:7379': 'new' }), [], 'it announces what leads nowhere');
});

test('a leader warns of a member that is neither where it was nor where it says that it is', () => {
  const cases: [Addresses, Record<string, string>][] = [
    [at('b'), {}],
    // Another process with the same replica id answers.
    [at('b'), { 'b:7379': 'old' }],
    // The address is reachable only from the replica's own machine.
    [at('127.0.0.1'), { '127.0.0.1:7379': 'new' }],
  ];
  for (const [now, answering] of cases) {
    const [warning = '', ...rest] = changes(at('a'), now, answering);
    assert.deepEqual(rest, []);
    assert.match(
      warning,
      /^replica 000000000002 has been unreachable since 1970-.* announces, (b|127\.0\.0\.1):7379 .* a:7379 .*--host/,
    );
  }
});

test('a leader keeps mapped ports: those that a member does not announce but that are open', () => {
  const mapped = { ...at('a'), redisPort: 16_379, adminPort: 19_379 };
  assert.deepEqual(changes(mapped, at('a'), { 'a:7379': 'new', 'a:16379': 'redis', 'a:19379': 'admin' }), []);
  assert.deepEqual(changes(mapped, at('a'), { 'a:7379': 'new', 'a:19379': 'admin' }), [
    '2 to a:7379 redis 1',
  ]);
});

test('a leader corrects an address that leads to a member from its own machine alone', () => {
  for (const host of ['0.0.0.0', '::', '127.0.0.1', 'localhost']) {
    const both = { [peerText(at(host))]: 'new', 'b:7379': 'new' };
    assert.deepEqual(changes(at(host), at('b'), both), ['2 to b:7379 redis 1'], host);
  }
});

test('a leader publishes the address that a member announces', () => {
  const mapped = { ...at('a'), redisPort: 16_379 };
  assert.deepEqual(changes(at('a'), mapped, { 'a:7379': 'new', 'a:1': 'redis' }, true), [
    '2 to a:7379 redis 16379',
  ]);
  const both = { 'a:7379': 'new', 'nat:7379': 'new' };
  assert.deepEqual(changes(at('a'), at('nat'), both, true), ['2 to nat:7379 redis 1']);
});
