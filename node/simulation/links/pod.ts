/** A pod whose process runs the production links, and checks what they deliver. */
import type { Secret } from '../../src/auth/secret.ts';
import type { LinkTiming } from '../../src/link/link-timing.ts';
import type { PeerListener } from '../../src/link/peer-link.ts';
import { type Peer, WebSocketLinks } from '../../src/link/websocket-links.ts';
import { BALLOT_NONE, type ReplicaId } from '../../src/paxos/ballot.ts';
import type { Random } from '../random.ts';
import type { RunContext } from '../run-context.ts';
import { Process } from '../runtime/process.ts';
import { Violation } from '../violation.ts';
import type { PodNetwork } from './pod-network.ts';
import { PASSED_FIELDS } from '../../src/link/testing/hello-fields.ts';

const CLUSTER = 'c1'.repeat(16);
const PORTS = { peerPort: 7379, redisPort: 6379, clusterPort: 5379, httpPort: 8379, adminPort: 9379 };
export const LANES = ['consensus', 'bulk'] as const;
type Lane = (typeof LANES)[number];

export interface PodWorld extends RunContext {
  readonly network: PodNetwork;
  readonly timing: LinkTiming;
  readonly secret: Secret | undefined;
}

export class Pod {
  readonly id: ReplicaId;
  readonly host: string;
  ip = '';
  process: Process;
  /** The highest number that has arrived from each peer, by `peer lane`. */
  readonly received = new Map<string, number>();
  /** The number of the frames that were sent last. */
  sent = 0;
  readonly #world: PodWorld;
  readonly #random: Random;
  readonly #arrived = new Set<string>();
  #links: WebSocketLinks | undefined;
  #starts = 0;

  constructor(id: ReplicaId, world: PodWorld, random: Random) {
    this.id = id;
    this.host = `kv-${id}.kv-peers.shop.svc`;
    this.#world = world;
    this.#random = random;
    this.process = new Process(world.time);
  }

  get peer(): Peer {
    return { id: this.id, host: this.host, peerPort: PORTS.peerPort };
  }

  isLinkedTo(other: Pod): boolean {
    return this.#links?.isUp(other.id) === true;
  }

  /** Starts a process at `ip`, which dials `known`. */
  start(ip: string, known: readonly Pod[]): void {
    const { time, trace, network, timing, secret } = this.#world;
    trace.event(`pod ${this.id} starts at ${ip}, and knows ${known.length} members`);
    this.ip = ip;
    this.process = new Process(time);
    this.#starts += 1;
    network.names.records.set(this.host, ip);
    const process = `${this.id}${this.#starts.toString(16).padStart(15, '0')}`;
    const diskState = { process, start: this.#starts, promised: BALLOT_NONE, held: 0 };
    const links = new WebSocketLinks(
      {
        identity: () => ({
          cluster: CLUSTER,
          replica: this.id,
          bootstrapped: true,
          diskState,
          ...PASSED_FIELDS,
        }),
        listenHost: '0.0.0.0',
        listenPort: PORTS.peerPort,
        addresses: { host: this.host, ...PORTS },
        observer: (event) => {
          if (event.kind === 'linkDown') this.#noteDown(event.peer, event.reason);
          if (event.kind === 'refusedLink') trace.line(() => `pod ${this.id}: ${event.reason}`);
        },
        random: () => this.#random.next(),
        timing,
        secrets: secret && { current: [secret], onChange: () => undefined },
        transport: network.transportOf(this.host, { ip, process: this.process }),
        tls: undefined,
      },
      this.#listener(),
    );
    this.#links = links;
    links.listen(() => this.setMembers(known));
  }

  setMembers(members: readonly Pod[]): void {
    this.#links?.setPeers(members.map(({ peer }) => peer));
  }

  /** After a kill, the kernel closes the connections. After a power failure, they fall silent. */
  stop(how: 'kill' | 'power failure'): void {
    const { network, trace } = this.#world;
    trace.event(`pod ${this.id}: ${how}`);
    const own = network.channels.filter(({ process }) => process === this.process);
    if (how === 'kill') for (const channel of own) channel.discard();
    this.process.end();
    this.#links = undefined;
  }

  /** Sends the next frame on both connections to each of the pods. */
  sendTo(pods: readonly Pod[]): void {
    if (this.process.paused) return;
    this.sent += 1;
    for (const { id } of pods) {
      this.#links?.send(id, Buffer.from(`${this.id} ${id} consensus ${this.sent}`));
      this.#links?.sendBulk(id, Buffer.from(`${this.id} ${id} bulk ${this.sent}`));
    }
  }

  #noteDown(peer: ReplicaId, reason: string): void {
    this.#world.trace.event(`pod ${this.id}: link to ${peer} down: ${reason}`);
    if (reason.startsWith('replaced')) this.#world.count('link replaced');
    if (reason.startsWith('no data')) this.#world.count('link fell silent');
  }

  #listener(): PeerListener {
    // Maps each linked peer to the last frame on its consensus connection.
    const up = new Map<ReplicaId, number>();
    const fail = (text: string): never => {
      throw new Violation(`LinksKeepOrder: pod ${this.id} ${text}`);
    };
    return {
      up: (peer) => {
        if (up.has(peer)) fail(`is told twice that its link to ${peer} is up`);
        up.set(peer, 0);
        this.#world.trace.event(`pod ${this.id}: link to ${peer} up`);
        this.#world.count('link up');
      },
      down: (peer) => {
        if (!up.delete(peer)) fail(`is told that its link to ${peer} is down, which was not up`);
      },
      frame: (peer, bytes) => {
        const text = Buffer.from(bytes).toString();
        const [from, to, lane, number] = text.split(' ') as [string, string, Lane, string];
        if (Number(from) !== peer || Number(to) !== this.id) fail(`gets "${text}" on its link to ${peer}`);
        if (!up.has(peer)) fail(`gets "${text}" while its link is down`);
        const key = `${peer} ${lane}`;
        if (this.#arrived.has(text)) fail(`gets "${text}" twice`);
        this.#arrived.add(text);
        this.received.set(key, Math.max(Number(number), this.received.get(key) ?? 0));
        // A bulk connection can be replaced without notice, and different connections have no order.
        if (lane === 'bulk') return;
        if (Number(number) < (up.get(peer) ?? 0)) fail(`gets "${text}" after a later frame`);
        up.set(peer, Number(number));
      },
    };
  }
}
