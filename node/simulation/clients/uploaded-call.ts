/**
 * Sends one write in tiny pieces, so that elections, crashes and snapshots happen between the pieces. The
 * simulated client runs the replica's `Uploader` itself, because the history must know the number of every
 * request in the log. Each step is then checked against the naive store like any other operation.
 */
import { UPLOAD_LOST } from '../../src/kv/commands/internal/uploads.ts';
import { INTERNAL } from '../../src/kv/wrappers/internal-codes.ts';
import { Failure, type Outcome } from '../../src/replica/replica-api.ts';
import { Uploader } from '../../src/replica/writes/uploader.ts';
import { Violation } from '../violation.ts';
import type { Time } from '../runtime/time.ts';
import type { Random } from '../random.ts';
import type { Call } from './session-client.ts';

const MIB = 1024 * 1024;
/**
 * The memory that an upload reserves. Every replica has room for the largest value, but some do not have room
 * for two such uploads, so uploads sometimes wait for each other.
 */
const MEMORY_CHOICES = [1, 1, 1, 9 * MIB];
const PIECES_CHOICES = [1, 3, 10];
const TURN_MS = 3;

export interface UploadConnection {
  /** An upload id consists of `client` and `number`, so this pair must be unique for each call. */
  readonly client: number;
  readonly number: number;
  isOpen(): boolean;
  send(call: Call, done: (outcome: Outcome) => void): void;
  /** Called once, when the upload has ended or its replica has died. */
  ended(): void;
}

export function uploadCall(call: Call, connection: UploadConnection, random: Random, time: Time): void {
  const memory = String(random.pick(MEMORY_CHOICES));
  let mayBeDone = false;
  let isAnswered = false;
  const uploader = new Uploader({
    self: connection.client,
    incarnation: connection.number,
    pieceBytes: Math.ceil((call.args.join('1234').length + 4) / random.pick(PIECES_CHOICES)),
    write(code, args, sink, token) {
      mayBeDone ||= code === INTERNAL.runUpload;
      connection.send(
        { code, args: code === INTERNAL.beginUpload ? args.with(2, memory) : args },
        (outcome) => {
          if (code === INTERNAL.runUpload && (outcome === UPLOAD_LOST || isNotDone(outcome)))
            mayBeDone = false;
          sink.settle(token, outcome);
        },
      );
    },
  });
  const settle = (_token: number, outcome: Outcome): void => {
    if (isAnswered) throw new Violation(`AnsweredOnce: an upload of client ${connection.client}`);
    isAnswered = true;
    if (mayBeDone && isNotDone(outcome))
      throw new Violation(
        `NotDoneMeansNotDone: an upload of client ${connection.client} may have been executed`,
      );
  };
  uploader.add(call.code, call.args, { settle }, 0);
  const turn = (): void => {
    if (!connection.isOpen() || (isAnswered && uploader.isIdle)) return connection.ended();
    uploader.work(time.now);
    time.schedule(TURN_MS, turn);
  };
  turn();
}

function isNotDone(outcome: Outcome): boolean {
  return outcome instanceof Failure && outcome.kind === 'notDone';
}
