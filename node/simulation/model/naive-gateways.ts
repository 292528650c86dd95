/** The sessions of resumable connections, as one list that is searched and summed up for every question. */
import type { SessionTag } from '../../src/kv/wrappers/session-tag.ts';
import { ErrorReply, OK, type Reply } from '../../lib/redis/reply.ts';
import { textBytes } from './naive-sessions.ts';

export const FIRST_GATEWAY_CODE = 234;
export const LAST_GATEWAY_CODE = 239;
const RESERVE_BYTES = 32 * 1024;

const MOVED = new ErrorReply('the connection has moved to another replica');
const GONE = new ErrorReply('the session of the connection has ended or expired');

interface Session {
  readonly gateway: string;
  readonly connection: number;
  readonly id: number;
  readonly user: string;
  attempt: number;
  /** Undefined after a kill. */
  handle: number | undefined;
  executed: number;
  kept: { readonly position: number; readonly bytes: number }[];
}

export interface NaiveRequest {
  readonly isRead: boolean;
  readonly argumentCount: number;
  readonly execute: () => Reply;
  readonly putBack: () => void;
}

export class NaiveGateways {
  #sessions: Session[] = [];
  readonly #renewals = new Map<string, number>();
  #lastNumber = 0;
  readonly #bytesMax: number;

  constructor(bytesMax = Infinity) {
    this.#bytesMax = bytesMax;
  }

  /** Executes one of the commands that maintain sessions. The limits on their number are not modelled. */
  execute(code: number, args: readonly string[]): Reply {
    const [gateway = '', , , user = ''] = args;
    const numbers = args.map(Number);
    const [, second = 0, third = 0, , fifth, sixth = 0] = numbers;
    const session = this.#sessions.find((each) => each.gateway === gateway && each.connection === second);
    const isKilled = session !== undefined && session.handle === undefined;
    switch (['open', 'resume', 'confirm', 'end', 'renew'][code - FIRST_GATEWAY_CODE] ?? 'drop') {
      case 'open': {
        if (isKilled) return GONE;
        if (session !== undefined && session.attempt > third) return MOVED;
        this.#remove((each) => each === session);
        const id = this.#renew(gateway);
        this.#sessions.push({
          gateway,
          connection: second,
          id,
          user,
          attempt: third,
          handle: id,
          executed: 0,
          kept: [],
        });
        return id;
      }
      case 'resume':
        if (session === undefined || isKilled) return GONE;
        if (session.attempt >= third) return MOVED;
        if (session.id !== fifth) return GONE;
        if (session.user !== user)
          return new ErrorReply('the session of the connection belongs to another user');
        session.attempt = third;
        session.handle = this.#renew(gateway);
        this.#confirm(session.handle, sixth);
        return session.handle;
      case 'confirm':
        for (const [handle, position] of pairsOf(numbers)) this.#confirm(handle, position);
        return OK;
      case 'end':
        if (args[3] === '1') Object.assign(session ?? {}, { handle: undefined, kept: [] });
        else this.#remove((each) => each === session && each.handle === third);
        return OK;
      case 'renew': {
        if (this.#sessions.some((each) => each.gateway === gateway)) this.#renew(gateway);
        const isOpen = ({ connection }: Session): boolean =>
          connection > second ||
          pairsOf(numbers.slice(2)).some(([from, to]) => from <= connection && connection <= to);
        return this.#remove((each) => each.gateway === gateway && !isOpen(each));
      }
      default:
        if (second !== 0 && second !== this.#renewals.get(gateway)) return 0;
        return this.#remove((each) => each.gateway === gateway);
    }
  }

  /** No simulated reply is so long that it can never be kept. */
  request(tag: SessionTag, budgetBytes: number, request: NaiveRequest): Reply {
    const session = this.#confirm(tag.handle, tag.confirmed);
    if (session === undefined) return new ErrorReply('ERR the session has moved or ended');
    if (session.executed !== tag.previous)
      return new ErrorReply('ERR the previous request of the session was not executed');
    const roomBytes = this.#roomFor(session, budgetBytes);
    const shortBytes = 256 + 8 * request.argumentCount;
    if (!request.isRead && shortBytes > roomBytes) return noRoom(shortBytes);
    const reply = request.execute();
    const bytes = textBytes(reply);
    if (bytes > roomBytes) {
      request.putBack();
      return request.isRead
        ? new ErrorReply('ERR this read must be served outside of the log')
        : noRoom(bytes);
    }
    session.executed = tag.position;
    session.kept.push({ position: tag.position, bytes: 64 + bytes });
    return reply;
  }

  #roomFor(session: Session, budgetBytes: number): number {
    const byGateway = Map.groupBy(this.#sessions, ({ gateway }) => gateway);
    let sharedBytes = Math.floor(budgetBytes * 0.75);
    for (const [gateway, sessions] of byGateway)
      if (gateway !== session.gateway) sharedBytes -= Math.max(0, keptBytes(sessions) - RESERVE_BYTES);
    const limitBytes = RESERVE_BYTES + Math.max(0, Math.min(sharedBytes, Math.floor(budgetBytes * 0.375)));
    const usedBytes = keptBytes(byGateway.get(session.gateway) ?? []) + 8 * keptBytes([session]);
    const roomBytes = Math.min(this.#bytesMax, limitBytes) - usedBytes - 64;
    const isOverShare = usedBytes > RESERVE_BYTES + Math.max(0, sharedBytes) / 8;
    return isOverShare ? Math.min(roomBytes, 1024) : roomBytes;
  }

  #confirm(handle: number, confirmed: number): Session | undefined {
    const session = this.#sessions.find((each) => each.handle === handle);
    if (session !== undefined) session.kept = session.kept.filter(({ position }) => position > confirmed);
    return session;
  }

  #renew(gateway: string): number {
    this.#lastNumber += 1;
    this.#renewals.set(gateway, this.#lastNumber);
    return this.#lastNumber;
  }

  #remove(isEnded: (session: Session) => boolean): number {
    const before = this.#sessions.length;
    this.#sessions = this.#sessions.filter((each) => !isEnded(each));
    return before - this.#sessions.length;
  }
}

function noRoom(neededBytes: number): Reply {
  return Object.assign(new ErrorReply('ERR the session has no room for the reply'), { neededBytes });
}

function keptBytes(sessions: readonly Session[]): number {
  return sessions.flatMap(({ kept }) => kept).reduce((sum, { bytes }) => sum + bytes, 0);
}

function pairsOf(numbers: readonly number[]): [number, number][] {
  return numbers.flatMap((first, at): [number, number][] =>
    at % 2 === 0 ? [[first, numbers[at + 1] ?? 0]] : [],
  );
}
