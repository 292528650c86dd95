/** A Redis port in virtual time, and links on which a test plays the gateway. */
import assert from 'node:assert/strict';
import { ClientMemory } from '../../../../flow/memory/client-memory.ts';
import { VirtualLoop } from '../../../../flow/testing/virtual-loop.ts';
import { ReplicaFrameReader } from '../../../../../lib/gateway-protocol/frame-reader.ts';
import { GatewayFrameWriter } from '../../../../../lib/gateway-protocol/frame-writer.ts';
import type { LinkStatus } from '../../../../../lib/gateway-protocol/frames.ts';
import { encodeLinkRequest, LINK_ACCEPTED } from '../../../../../lib/gateway-protocol/handshake.ts';
import {
  NEW_OPENING,
  type RecordedFrame,
  recorder,
} from '../../../../../lib/gateway-protocol/testing/recorder.ts';
import { StoreReplica } from '../../../../replica/testing/store-replica.ts';
import { ClientIds } from '../../../resp/client/client-ids.ts';
import type { ClientTransport, TransportListener } from '../../../resp/output/client-transport.ts';
import { RespPort } from '../../../redis-port/port.ts';
import { Saves } from '../../../resp/saves.ts';
import type { Mode } from '../../../resp/server-context.ts';
import { NOW_MS, transfersOf } from '../../../resp/testing/running-server.ts';

export const LINK_REQUEST = encodeLinkRequest({ key: '0'.repeat(32), name: 'tester', timeoutMs: 30_000 });

export class VirtualPort {
  readonly loop = new VirtualLoop();
  readonly routing = {
    clusterVersion: 7,
    servesGateways: true,
    hasQuorum: true,
    busyPeers: [7],
    hasSickDisk: false,
    usesLease: false,
    shortestRoundTripMs: (): number => 2,
    onChange: (): void => undefined,
  };
  readonly notices: string[] = [];
  readonly replica: StoreReplica;
  readonly port: RespPort;

  constructor(clientsMax = 10_000, replica = new StoreReplica(), mode: Mode = 'plain') {
    const { loop, routing } = this;
    this.replica = replica;
    this.port = new RespPort(
      {
        replica,
        mode,
        clock: () => NOW_MS,
        observer: (event) => {
          if (event.kind === 'notice') this.notices.push(event.text);
        },
        memory: new ClientMemory(32 * 2 ** 20, loop),
        saves: new Saves(
          replica,
          (done) => done(undefined, 1),
          () => NOW_MS,
        ),
        rdbTransfers: transfersOf(),
        passwords: undefined,
        gateways: { sessions: replica.sessions, routing },
      },
      {
        loop,
        atEndOfTurn: (callback) => loop.defer(callback),
        clientIds: new ClientIds(),
        clientsMax,
        usesTls: false,
      },
    );
  }

  connect(firstInput = LINK_REQUEST, host = '127.0.0.1'): TestSocket {
    const socket = new TestSocket(this.loop);
    this.port.accept(socket, `${host}:40000`, '127.0.0.1:6379');
    socket.send(firstInput);
    return socket;
  }
}

export class TestSocket implements ClientTransport {
  readonly frames = new GatewayFrameWriter();
  readonly receivedBytes = 0;
  readonly writtenBytes = 0;
  readonly needsDrain = false;
  readonly isOutputFinished = false;
  unsentBytes = 0;
  isReading = true;
  isOutputEnded = false;
  text = '';
  readonly #loop: VirtualLoop;
  #listener: TransportListener | undefined;

  constructor(loop: VirtualLoop) {
    this.#loop = loop;
  }

  /** By default, it sends the frames that the test has written. */
  send(text = this.frames.take()): void {
    this.#listener?.received(Buffer.from(text, 'latin1'));
    this.#loop.advance(0);
  }

  open(stream: number, input: string): void {
    this.frames.open(stream, { ...NEW_OPENING, connection: stream });
    this.frames.data(stream, 0, input);
    this.send();
  }

  /** Returns the fields of all frames of one kind that have arrived. */
  fieldsOf(name: RecordedFrame[0]): unknown[][] {
    assert.ok(this.text.startsWith(LINK_ACCEPTED), this.text);
    const seen: RecordedFrame[] = [];
    const bytes = Buffer.from(this.text.slice(LINK_ACCEPTED.length), 'latin1');
    assert.equal(new ReplicaFrameReader(recorder(seen)).feed(bytes), undefined);
    return seen.filter(([kind]) => kind === name).map(([, ...fields]) => fields);
  }

  get statuses(): LinkStatus[] {
    return this.fieldsOf('status').flat() as LinkStatus[];
  }

  outputOf(stream: number): string {
    return this.fieldsOf('output')
      .map(([id, text]) => (id === stream ? (text as string) : ''))
      .join('');
  }

  resumeReading(): void {
    this.isReading = true;
    this.unsentBytes = 0;
    this.#listener?.drained();
    this.#loop.advance(0);
  }

  start(listener: TransportListener): void {
    this.#listener = listener;
  }

  write(data: string | Buffer): void {
    this.text += data.toString('latin1');
    if (!this.isReading) this.unsentBytes += data.length;
  }

  destroy(): void {
    if (!this.isOutputEnded) this.#loop.defer(() => this.#listener?.closed());
    this.isOutputEnded = true;
  }

  readonly endOutput = (): void => this.destroy();
  readonly closeAfterOutput = (): void => this.destroy();
  readonly pauseInput = (): void => assert.fail('a link is always read');
  readonly resumeInput = (): void => undefined;
  readonly deliveryMark = (): number => this.text.length - this.unsentBytes;
  readonly isDelivered = (): boolean => this.unsentBytes === 0;
}
