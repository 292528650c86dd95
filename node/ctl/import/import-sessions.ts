/** The sessions through which an import reaches a cluster. A cluster without shards needs only one. */
import { refused } from '../../lib/cli/failure.ts';
import { containsSlot } from '../../lib/sharding/ownership.ts';
import { ErrorReply, type Reply } from '../../lib/redis/reply.ts';
import type { Invocation } from '../cli/command.ts';
import { RetryingClient } from '../client/retrying-client.ts';
import { type ReachedShard, requireSameShards, shardsOf } from '../cluster/cluster-shards.ts';
import { executeAll, type Frame } from '../redis/batch-execution.ts';
import type { DatabaseCommand } from '../redis/database-commands.ts';
import { RedisSession } from '../redis/redis-session.ts';
import { type Route, routeOf } from './sharding/command-route.ts';

/** A transaction covers one hash slot. Those of different sessions run at once, and share disk writes. */
const SESSIONS_PER_SHARD = 32;

type Access = Pick<Invocation, 'connections' | 'signal'>;

export class ImportSessions {
  /** The session on the Redis port of shard 0, or of a cluster without shards. */
  readonly home: RedisSession;
  readonly #access: Access;
  readonly #shards: readonly (ReachedShard & { readonly sessions: readonly RedisSession[] })[];

  /** A session connects when it is first used. Throws `CommandFailure`. */
  static async open(access: Access): Promise<ImportSessions> {
    return new ImportSessions(access, await shardsOf(access.connections, access.signal));
  }

  private constructor(access: Access, shards: readonly ReachedShard[]) {
    this.#access = access;
    const { connections } = shards[0] ?? access;
    this.home = new RedisSession(connections, new RetryingClient(connections, access.signal));
    const explainRedirection = (): Promise<void> => this.requireSameShards();
    this.#shards = shards.map((shard) => {
      const client = new RetryingClient(shard.connections, access.signal);
      const open = (): RedisSession => new RedisSession(shard.connections, client, { explainRedirection });
      return { ...shard, sessions: Array.from({ length: SESSIONS_PER_SHARD }, open) };
    });
  }

  get isSharded(): boolean {
    return this.#shards.length > 0;
  }

  /** Returns one session, or one for each shard. */
  sessionsFor(route: Route): RedisSession[] {
    if (route === 'home' || !this.isSharded) return [this.home];
    if (route === 'everywhere') return this.#shards.map(({ sessions }) => sessions[0] as RedisSession);
    const owner = this.#shards.find(({ slots }) => containsSlot(slots, route));
    if (owner === undefined)
      throw refused(`no shard serves hash slot ${route}`, 'see paxosctl shards status');
    return [owner.sessions[route % SESSIONS_PER_SHARD] as RedisSession];
  }

  /** Throws `CommandFailure` if a split has added a shard, which a command for all shards may have missed. */
  async requireSameShards(): Promise<void> {
    if (this.isSharded) await requireSameShards(this.#shards, this.#access.connections, this.#access.signal);
  }

  /**
   * Executes commands that name keys, in order within each hash slot. With a frame, a command that fails is
   * rolled back and throws. Throws `CommandFailure`.
   */
  async executeAll(commands: readonly DatabaseCommand[], frame?: Frame): Promise<Reply[]> {
    if (!this.isSharded) return await executeAll(this.home, commands, frame);
    const replies: Reply[] = commands.map(() => null);
    const routes = Map.groupBy(commands.entries(), ([, command]) => keyRoute(command));
    const queues = Map.groupBy(routes, ([route]) => this.sessionsFor(route)[0] as RedisSession);
    const outcomes = await Promise.allSettled(
      [...queues].map(async ([session, queue]) => {
        for (const [, own] of queue) {
          const answers = await executeAll(
            session,
            own.map(([, command]) => command),
            frame,
          );
          for (const [at, [index]] of own.entries()) replies[index] = answers[at] as Reply;
        }
      }),
    );
    for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason;
    return replies;
  }

  /** Sends final commands, which name keys, and ends all sessions. */
  async close(commands: readonly DatabaseCommand[]): Promise<void> {
    if (!this.isSharded) return await this.home.close(commands);
    const queues = Map.groupBy(commands, (command) => this.sessionsFor(keyRoute(command))[0]);
    const all = [this.home, ...this.#shards.flatMap(({ sessions }) => sessions)];
    await Promise.all(all.map((session) => session.close(queues.get(session) ?? [])));
  }
}

function keyRoute(command: DatabaseCommand): Route {
  const route = routeOf([command]);
  if (route instanceof ErrorReply) throw refused(`${command[0]} cannot be executed: ${route.message}`);
  return route;
}
