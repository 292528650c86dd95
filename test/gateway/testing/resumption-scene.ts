/** A cluster and a gateway with `LossyLinks` between them, which the cases of one test use in turn. */
import type { TestContext } from 'node:test';
import { RawClient } from '../../../node/src/servers/resp/testing/raw-client.ts';
import { poll } from '../../testing/poll.ts';
import { RealCluster } from '../../testing/real-cluster.ts';
import { FOLLOW_LEADER, RealGateway } from '../../testing/real-gateway.ts';
import { type ReplyValue, RespConnection, valueOf } from '../../testing/resp-connection.ts';
import { LossyLinks } from './lossy-links.ts';

/** Joins inline commands, or the lines of replies. */
export function lines(...parts: readonly string[]): string {
  return parts.map((part) => `${part}\r\n`).join('');
}

export class ResumptionScene {
  readonly cluster: RealCluster;
  readonly links: LossyLinks;
  readonly gateway: RealGateway;
  readonly #t: TestContext;
  readonly #clients: RawClient[] = [];
  /** Each case has a host of its own, so that its writes are no retries of those that another has abandoned. */
  #cases = 1;

  static async start(t: TestContext): Promise<ResumptionScene> {
    const cluster = await RealCluster.start(t);
    const links = await LossyLinks.start(
      t,
      cluster.addresses.map(({ redisPort }) => redisPort),
    );
    const gateway = await RealGateway.start(links.ports, { t, args: FOLLOW_LEADER });
    return new ResumptionScene(t, cluster, links, gateway);
  }

  private constructor(t: TestContext, cluster: RealCluster, links: LossyLinks, gateway: RealGateway) {
    this.#t = t;
    this.cluster = cluster;
    this.links = links;
    this.gateway = gateway;
  }

  /** Runs a case on empty databases, with a new client that has a session at the leader. */
  async test(title: string, body: (client: RawClient, id: string) => Promise<void>): Promise<void> {
    await this.#t.test(title, async () => {
      this.#cases += 1;
      try {
        await this.isLinked();
        const client = await this.connect();
        await client.ask(lines('FLUSHALL'), lines('+OK'));
        await body(client, await idOf(client));
      } finally {
        for (const client of this.#clients.splice(0)) client.close();
        if (this.links.lost !== undefined) this.links.cut();
        this.links.editState = this.links.editInput = (text) => text;
        this.links.framesUntilCut = Number.POSITIVE_INFINITY;
      }
    });
  }

  async isLinked(): Promise<void> {
    await this.gateway.reaches(this.links.ports.length, 'replicas', 'serving');
  }

  async connect(port = this.gateway.port): Promise<RawClient> {
    const client = await RawClient.open(port, `127.0.0.${this.#cases}`);
    this.#clients.push(client);
    return client;
  }

  /** Sends a command past the gateway, by default to the leader. */
  async direct(command: string, index?: number): Promise<ReplyValue> {
    const { redisPort } = this.cluster.address(index ?? (await this.cluster.leader()));
    const connection = await RespConnection.open(redisPort);
    const [reply] = await connection.pipeline([command.split(' ')]);
    connection.close();
    return valueOf(reply ?? '-closed\r\n');
  }

  async becomes(command: string, value: ReplyValue): Promise<void> {
    await poll(`${command} returns ${String(value)}`, async () => (await this.direct(command)) === value);
  }

  /** Sends the requests, and waits until their replies are lost up to the text `last`. */
  async loseReplies(client: RawClient, requests: string, last: string): Promise<void> {
    this.links.loseOutput();
    client.send(requests);
    await this.links.hasLost(last);
  }
}

export async function idOf(client: RawClient): Promise<string> {
  client.send(lines('CLIENT ID'));
  return (await client.expectMatch(/^:\d+\r\n$/)).slice(1, -2);
}
