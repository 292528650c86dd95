/** The core of a gateway in virtual time. A test plays its applications and its three replicas. */
import assert from 'node:assert/strict';
import type {
  Answer,
  Checkpoint,
  CloseNote,
  ConnectionRange,
  GatewayFrames,
  LinkStatus,
  Opening,
  Reentry,
} from '../../../lib/gateway-protocol/frames.ts';
import { INITIAL_CREDIT_BYTES } from '../../../lib/gateway-protocol/limits.ts';
import type { Topic } from '../../../lib/gateway-protocol/topics.ts';
import type { Connection } from '../connection.ts';
import type { ApplicationSocket, CloseReason, GatewayOptions, LinkSocket } from '../gateway-io.ts';
import { Gateway } from '../gateway.ts';
import { TICK_MS } from '../limits.ts';
import type { Link } from '../link.ts';

export class GatewayBench {
  readonly gateway: Gateway;
  readonly closings: CloseReason[] = [];
  readonly replicas: [PlayedReplica, PlayedReplica, PlayedReplica];
  nowMs = 0;

  /** The first replica leads. */
  constructor(options: Partial<GatewayOptions> = {}) {
    this.gateway = new Gateway({
      quorumTimeoutMs: 30_000,
      bufferBytes: 3_000_000,
      observe: (event) => event.kind === 'closed' && this.closings.push(event.reason),
      ...options,
    });
    const replica = (id: number): PlayedReplica => new PlayedReplica(this.gateway, { id });
    this.replicas = [replica(1), replica(2), replica(3)];
    this.pass(TICK_MS);
  }

  connect(input = ''): PlayedApplication {
    const application = new PlayedApplication(this.gateway);
    application.connection.receive(input);
    return application;
  }

  report(changes: Partial<LinkStatus>): void {
    for (const replica of this.replicas) if (!replica.isSilent) replica.report(changes);
  }

  pass(timeMs: number): void {
    for (const endMs = this.nowMs + timeMs; this.nowMs < endMs; this.report({}))
      this.gateway.tick((this.nowMs += TICK_MS));
  }
}

export class PlayedApplication implements ApplicationSocket {
  readonly remoteAddress = '127.0.0.1:50000';
  readonly localAddress = '127.0.0.1:6379';
  readonly connection: Connection;
  output = '';
  reads = true;
  isPaused = false;
  probes = 0;
  isClosed = false;

  constructor(gateway: Gateway) {
    this.connection = gateway.accept(this);
  }

  write(bytes: string): boolean {
    assert(!this.isClosed);
    this.output += bytes;
    return this.reads;
  }

  readonly probe = (): void => void (this.probes += 1);
  readonly pause = (): void => void (this.isPaused = true);
  readonly resume = (): void => void (this.isPaused = false);
  readonly end = (): void => void (this.isClosed = true);
  readonly destroy = this.end;
}

interface SeenStream {
  readonly opening: Opening;
  readonly signals: string[];
  readonly topics: (readonly Topic[])[];
  reentry?: Reentry;
  isUnrouted?: true;
  input: string;
  confirmed: number;
  credit: number;
}

export class PlayedReplica implements LinkSocket {
  readonly address = '127.0.0.1:7000';
  readonly isEndpoint: boolean;
  readonly link: Link;
  readonly streams = new Map<number, SeenStream>();
  readonly renewals: [number, readonly ConnectionRange[]][] = [];
  readonly answers: (readonly Answer[])[] = [];
  readonly notes: (readonly CloseNote[])[] = [];
  slowedReports = 0;
  probes = 0;
  isCongested = false;
  isSilent = false;
  closeReason: string | undefined;
  #status: LinkStatus = {
    id: 0,
    cluster: 'ours',
    role: 'primary',
    lineage: 'ours',
    term: { promotions: 0, handover: 0 },
    version: 7,
    leader: 1,
    ballot: { round: 1, replica: 1 },
    isServing: true,
    hasQuorum: true,
    busyPeers: [],
    members: undefined,
  };

  readonly frames: GatewayFrames = {
    open: (number, opening) =>
      this.streams.set(number, {
        opening,
        signals: [],
        topics: [],
        input: '',
        confirmed: 0,
        credit: INITIAL_CREDIT_BYTES,
      }),
    data: (number, confirmed, bytes) => {
      this.stream(number).confirmed = confirmed;
      this.stream(number).input += bytes;
    },
    confirm: (number, confirmed) => (this.stream(number).confirmed = confirmed),
    credit: (number, bytes) => (this.stream(number).credit += bytes),
    reclaim: (number) => this.stream(number).signals.push('reclaim'),
    release: (number, bytes) => this.stream(number).signals.push(`release ${bytes}`),
    finish: (number) => this.stream(number).signals.push('finish'),
    drain: (number) => this.stream(number).signals.push('drain'),
    abandon: (number) => this.stream(number).signals.push('abandon'),
    close: (number) => this.stream(number).signals.push('close'),
    locate: () => undefined,
    park: (number) => this.stream(number).signals.push('park'),
    enter: (number, reentry) => (this.stream(number).reentry = reentry),
    visit: (number, after) => this.stream(number).signals.push(`visit ${after}`),
    listen: (number) => this.stream(number).signals.push('listen'),
    invalidate: (number, keys) => this.stream(number).signals.push(`invalidate ${keys?.join(' ') ?? 'all'}`),
    renew: (highest, ranges) => this.renewals.push([highest, ranges]),
    answers: (answers) => this.answers.push(answers),
    notes: (notes) => this.notes.push(notes),
    slowed: () => (this.slowedReports += 1),
    channels: (number, count) => this.stream(number).signals.push(`channels ${count}`),
    unrouted: (number) => (this.stream(number).isUnrouted = true),
    topics: (number, topics) => this.stream(number).topics.push(topics),
    probe: () => (this.probes += 1),
    ping: () => undefined,
    goodbye: () => undefined,
  };

  constructor(gateway: Gateway, status: Partial<LinkStatus>, isEndpoint = true) {
    this.isEndpoint = isEndpoint;
    this.link = gateway.addLink(this);
    this.report(status);
  }

  close(reason: string): void {
    this.closeReason = reason;
  }

  stream(number: number): SeenStream {
    const stream = this.streams.get(number);
    assert(stream !== undefined, `stream ${number} has not been opened`);
    return stream;
  }

  report(changes: Partial<LinkStatus>): void {
    this.#status = { ...this.#status, ...changes };
    this.link.status(this.#status);
  }

  /** Sends output, followed by a checkpoint if `answered` is given. */
  send(number: number, bytes: string, answered?: number, fields: Partial<Checkpoint> = {}): void {
    const flags = {
      wantsConfirmation: false,
      awaitsReceipt: false,
      isBlocked: false,
      isPinned: false,
      isResumable: true,
    };
    this.stream(number).credit -= bytes.length;
    this.link.attached(number);
    this.link.output(
      number,
      bytes,
      answered === undefined
        ? undefined
        : { answered, replayFrom: answered, state: undefined, ...flags, ...fields },
    );
  }
}
