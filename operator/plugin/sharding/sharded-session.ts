/**
 * A session with a sharded cluster. It uses the cluster ports for database 0, and the Redis port of shard 0
 * for the other databases. A command is sent again only after `MOVED`, which means that it was not executed.
 */
import { CommandFailure, refused } from '../../../node/lib/cli/failure.ts';
import type { Output } from '../../../node/lib/cli/output.ts';
import type { PaxosCluster } from '../../src/resource/paxos-cluster.ts';
import { asFailure } from '../kubectl.ts';
import type { RedisPort, RedisSession, Session, Words } from '../redis-session.ts';
import type { Reply } from '../typed-reply.ts';
import { scopeOf } from './command-scope.ts';
import { hasSeveralShards, shardOfPod } from './shards.ts';

/** An outdated map can cause a second redirection, and a split a third. */
const REDIRECTIONS_MAX = 5;
const MOVED = /^MOVED (\d+) ([^.:]*)/;
/** These commands change the state of a connection, so every connection must get them. */
const SETUP = /^(?:auth|hello|reset|readonly|readwrite|client (?:setname|setinfo|no-evict|no-touch))\b/i;

export interface ShardedSessionOptions {
  /** The whole cluster, or the chosen shard. */
  readonly cluster: PaxosCluster;
  /** True if the user has chosen a shard or a pod, which then gets all commands. */
  readonly isPinned: boolean;
  readonly open: (shard: string, port: RedisPort) => Promise<RedisSession>;
}

interface Link {
  readonly shard: string;
  readonly port: RedisPort;
  readonly session: RedisSession;
}

export class ShardedSession implements Session {
  readonly #options: ShardedSessionOptions;
  readonly #setup: Words[] = [];
  #links: Link[];
  #current: Link;
  #isWatching = false;
  #hasQueued = false;
  inTransaction = false;

  private constructor(options: ShardedSessionOptions, link: Link) {
    this.#options = options;
    this.#current = link;
    this.#links = [link];
  }

  /** Any shard can redirect, so the keys of the others stay available while shard 0 is down. */
  static async open(options: ShardedSessionOptions, database: number): Promise<ShardedSession> {
    const { metadata, status } = options.cluster;
    const port = database === 0 ? 'cluster' : 'redis';
    const others = options.isPinned || database !== 0 ? [] : (status.shards?.members ?? []);
    let failure: unknown;
    for (const shard of new Set([metadata.name, ...others.map(({ name }) => name)])) {
      const session = await options.open(shard, port).catch(asFailure);
      if (session instanceof CommandFailure) {
        failure ??= session;
        continue;
      }
      await session.select(database);
      return new ShardedSession(options, { shard, port, session });
    }
    throw asFailure(failure);
  }

  get pod(): string {
    return this.#current.session.pod;
  }

  get database(): number {
    return this.#current.session.database;
  }

  get isOpen(): boolean {
    return this.#current.session.isOpen;
  }

  ask(words: Words): Promise<Reply> {
    return this.#current.session.ask(words);
  }

  async run(words: Words, output: Output): Promise<string[]> {
    const reply = await this.#route(words, output).catch((error: unknown) => {
      // The rest of a transaction must not run without this command.
      if (this.inTransaction) this.close();
      if (words[0]?.toLowerCase() === 'exec') this.inTransaction = false;
      throw error;
    });
    this.#note(words, reply);
    const errors = await this.#current.session.run(words, output, reply);
    this.inTransaction = this.#current.session.inTransaction;
    return errors;
  }

  close(): void {
    for (const { session } of this.#links) session.close();
  }

  /** Returns the first reply of the shard that is responsible. */
  async #route(words: Words, output: Output): Promise<Reply> {
    const { cluster, isPinned } = this.#options;
    const { name } = cluster.metadata;
    if (this.isOpen && !this.inTransaction && !this.#isWatching) {
      if (words[0]?.toLowerCase() === 'select' && words[1] !== '0') await this.#use(name, 'redis');
      else if (this.database === 0) await this.#use(this.#current.shard, 'cluster');
    }
    if (isPinned) return await this.ask(words);
    const scope = hasSeveralShards(cluster) ? scopeOf(words, this.database) : 'any';
    if (scope === 'every')
      throw refused(
        `this command would reach only one shard of ${name}, so it needs --shard N or --shard all`,
      );
    if (scope === 'one')
      output.note(`This covers only the shard of ${this.pod}. Choose another with --shard.`);
    for (let redirections = 0; ; redirections += 1) {
      const reply = await this.ask(words);
      const owner = reply.type === 'error' ? redirectedShard(cluster, reply.text) : undefined;
      if (owner === undefined || owner === this.#current.shard || redirections === REDIRECTIONS_MAX)
        return reply;
      if (this.#isWatching || this.#hasQueued) {
        output.note('WATCH or the first command of a transaction has bound the session to another shard.');
        return reply;
      }
      await this.#redirect(owner);
    }
  }

  /** An open transaction is still empty, and begins again at the owner. */
  async #redirect(owner: string): Promise<void> {
    if (this.inTransaction) await this.#current.session.require(['DISCARD']);
    await this.#use(owner, 'cluster');
    if (this.inTransaction) await this.#current.session.require(['MULTI']);
  }

  async #use(shard: string, port: RedisPort): Promise<void> {
    let link = this.#links.find((each) => each.shard === shard && each.port === port && each.session.isOpen);
    if (link === undefined) {
      const { session: previous } = this.#current;
      link = { shard, port, session: await this.#options.open(shard, port) };
      this.#links = [...this.#links.filter(({ session }) => session.isOpen), link];
      for (const words of this.#setup) await link.session.require(words);
      // The user has pressed Ctrl-C in the meantime, so the command must not be sent.
      if (!previous.isOpen) link.session.close();
    }
    this.#current = link;
  }

  #note(words: Words, reply: Reply): void {
    const command = words[0]?.toLowerCase();
    const ends = this.inTransaction ? command === 'exec' || command === 'discard' : command === 'unwatch';
    const isReset = command === 'reset' && reply.type !== 'error';
    this.#hasQueued = this.inTransaction && !ends && !isReset;
    if (ends || isReset) this.#isWatching = false;
    if (reply.type === 'error' || this.#hasQueued) return;
    if (command === 'watch') this.#isWatching = true;
    if (!SETUP.test(words.slice(0, 2).join(' '))) return;
    this.#setup.push(words);
    for (const link of this.#links) if (link !== this.#current) link.session.close();
  }
}

/** The address normally names a pod, and is newer than the status. */
export function redirectedShard({ metadata, status }: PaxosCluster, error: string): string | undefined {
  const [, slot, pod = ''] = MOVED.exec(error) ?? [];
  if (slot === undefined) return undefined;
  const recorded = status.shards?.members.find(({ slots }) => {
    const [first, last] = slots.split('-');
    return Number(slot) >= Number(first) && Number(slot) <= Number(last);
  });
  return shardOfPod(metadata.name, pod) ?? recorded?.name;
}
