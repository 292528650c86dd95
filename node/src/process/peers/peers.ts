/** Opens the peer port, and begins to look for the other replicas or to form a cluster with them. */
import { randomBytes } from 'node:crypto';
import { acceptsConnections } from '../../../lib/net/port-trial.ts';
import type { WebSocketLinks } from '../../link/websocket-links.ts';
import type { Started } from '../../replica/start.ts';
import { Bootstrap } from '../bootstrap/bootstrap.ts';
import { MemberAddresses, REVIEW_INTERVAL_MS } from '../bootstrap/member-addresses.ts';
import { type Closable, ClosableGroup } from '../closable.ts';
import type { CopyCheck } from '../recovery/copy-check.ts';
import type { Setup } from '../setup/setup.ts';
import { SYSTEM_CLOCK } from '../system-clock.ts';
import { IdentityGuard } from './identity-guard.ts';
import type { LinkBinding } from './link-binding.ts';
import { namedAddresses } from './named-addresses.ts';
import { VacatedAddresses } from './vacated-addresses.ts';

/** With 128 random bits, two clusters never get the same id. */
const CLUSTER_ID_BYTES = 16;

type Needs = Pick<Setup, 'options' | 'exit' | 'events'>;

export interface Peers {
  /** May be closed more than once. */
  readonly links: Closable;
  readonly addressReview: NodeJS.Timeout;
}

/** The port stays closed if the replica has halted during the replay, or had diverged. */
export function contactPeers(
  setup: Needs,
  started: Started,
  binding: LinkBinding,
  copyCheck: CopyCheck,
): Peers {
  const { options, exit, events } = setup;
  const { replica } = started;
  const { router, peerRegistry, core, forkGuard } = replica;
  const { links } = binding;
  const bootstrap = makeBootstrap(setup, started, links);
  const memberAddresses = makeMemberAddresses(setup, started, links);
  binding.attach({ router, peerRegistry, core, forkGuard, bootstrap, memberAddresses });
  const guard = new IdentityGuard({ replica, links, copyCheck, peers: options.peers, notice: events.notice });
  binding.attachGuard(guard);
  const vacated = new VacatedAddresses({
    ...options,
    configurations: core.configurations,
    knownMembers: started.knownMembers,
    notice: events.notice,
  });
  if (copyCheck.copied !== undefined)
    replica.quarantine.awaitPeers(exit.validOrEnd(() => namedAddresses(options, { links, guard, vacated })));
  const addressReview = setInterval(() => {
    memberAddresses.review();
    vacated.review();
  }, REVIEW_INTERVAL_MS);
  peerRegistry.waitsFor = () => bootstrap.waitsFor;
  if (started.isHalted) return { links: new ClosableGroup([]), addressReview };
  links.listen((error) => {
    exit.listeningOrEnd(error);
    guard.begin();
    bootstrap.begin();
  });
  return { links: new ClosableGroup([links]), addressReview };
}

function makeBootstrap(
  { options, events }: Needs,
  { replica, recovered }: Started,
  links: WebSocketLinks,
): Bootstrap {
  return new Bootstrap({
    self: recovered.replica,
    addresses: options.addresses,
    peers: options.peers,
    versionMax: options.versionMax,
    isEmpty: () => replica.peerRegistry.isEmpty,
    probe: (host, port, done) => links.probe(host, port, done),
    generateClusterId: () => randomBytes(CLUSTER_ID_BYTES).toString('hex'),
    bootstrap: (cluster, configuration) => replica.admin.createCluster(cluster, configuration),
    observe: events.observe,
    clock: SYSTEM_CLOCK,
    after: (delayMs, act) => void setTimeout(act, delayMs),
  });
}

function makeMemberAddresses(
  { options, events }: Needs,
  { replica, recovered }: Started,
  links: WebSocketLinks,
): MemberAddresses {
  return new MemberAddresses({
    self: recovered.replica,
    peers: options.peers,
    cluster: () => replica.peerRegistry.cluster,
    configuration: () => replica.core.configurations.latest,
    mayConfigure: () => replica.core.leadership?.mayConfigure === true,
    isUp: (peer) => links.isUp(peer),
    hello: () => links.myHello('probe', undefined),
    probe: (host, port, done) => links.probe(host, port, done),
    acceptsConnections,
    redirect: (peer, target) => links.redirect(peer, target),
    // The next review sees the result.
    move: (id, addresses) => replica.admin.move(id, addresses, () => {}),
    observe: events.observe,
    clock: SYSTEM_CLOCK,
  });
}
