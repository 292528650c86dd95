/** Requests to the admin ports of a cluster's pods. They need neither the operator nor a quorum. */
import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { EXIT } from '../../node/src/cli/exit-code.ts';
import { CommandFailure } from '../../node/src/cli/failure.ts';
import { failureOf, jsonObject, problemOf } from '../../node/ctl/client/problem.ts';
import { bodyOf } from '../../node/ctl/client/response-body.ts';
import { MalformedAnswer } from '../../node/src/admin-api/answer-fields.ts';
import { parseReplicaStatus } from '../../node/src/admin-api/replica-status.ts';
import { CLUSTER_SECRET_KEY } from '../src/desired/cluster-secret.ts';
import { clusterSecretName } from '../src/desired/names.ts';
import { PORTS } from '../src/desired/ports.ts';
import type { PaxosCluster } from '../src/resource/paxos-cluster.ts';
import { asFailure, type Kubectl } from './kubectl.ts';
import { connectToPod, noAnswer, type Route } from './pod-socket.ts';
import { type Pod, replicaPods, whyNotRunning } from './pods.ts';
import { readPassword, readTls } from './secrets.ts';
import type { Replica } from './survey.ts';

export class AdminPorts {
  readonly #kubectl: Kubectl;
  readonly #cluster: PaxosCluster;
  #credentials: Promise<[string, Route['tls']]> | undefined;

  constructor(kubectl: Kubectl, cluster: PaxosCluster) {
    this.#kubectl = kubectl;
    this.#cluster = cluster;
  }

  /** Each pod with its status, or with the reason why it has none. */
  async survey(): Promise<Replica[]> {
    const pods = await replicaPods(this.#kubectl, this.#cluster.metadata.name);
    return await Promise.all(pods.map((pod) => this.#replicaIn(pod)));
  }

  async #replicaIn(pod: Pod): Promise<Replica> {
    const { name } = pod.metadata;
    if (whyNotRunning(pod) !== undefined) return { name, pod };
    try {
      return { name, pod, status: parseReplicaStatus(jsonObject(await this.ask(name, '/v1/status'))) };
    } catch (error) {
      return {
        name,
        pod,
        failure: error instanceof MalformedAnswer ? noAnswer(name, error) : asFailure(error),
      };
    }
  }

  /** A POST if there is a body. Throws `CommandFailure`. */
  async ask(pod: string, path: string, body?: object): Promise<Buffer> {
    return await bodyOf(await this.open(pod, path, body)).catch((error: unknown) => {
      throw brokenOff(pod, error, body);
    });
  }

  /** The same, for a long answer. */
  async open(pod: string, path: string, body?: object): Promise<IncomingMessage> {
    const [kubectl, cluster] = [this.#kubectl, this.#cluster];
    this.#credentials ??= Promise.all([
      readPassword(kubectl, clusterSecretName(cluster.metadata.name), CLUSTER_SECRET_KEY),
      readTls(kubectl, cluster),
    ]);
    const [secret, tls] = await this.#credentials;
    const socket = await connectToPod({ kubectl, cluster, tls }, pod, PORTS.admin);
    try {
      const sent = request({
        createConnection: () => socket,
        method: body === undefined ? 'GET' : 'POST',
        path,
        headers: { Host: 'localhost', Authorization: `Bearer ${secret}`, 'Content-Type': 'application/json' },
      });
      sent.end(body === undefined ? undefined : JSON.stringify(body));
      const [response] = (await once(sent, 'response')) as [IncomingMessage];
      sent.on('error', (error) => response.destroy(error));
      response.once('close', () => socket.destroy());
      if (response.statusCode === 200) return response;
      const { exitCode, message } = failureOf(
        pod,
        problemOf(response.statusCode ?? 0, await bodyOf(response)),
      );
      throw new CommandFailure(exitCode, message, `kubectl paxoskv status ${cluster.metadata.name}`);
    } catch (error) {
      socket.destroy();
      throw error instanceof CommandFailure ? error : brokenOff(pod, error, body);
    }
  }
}

function brokenOff(pod: string, error: unknown, body: object | undefined): CommandFailure {
  const failure = noAnswer(pod, error);
  return body === undefined
    ? failure
    : new CommandFailure(EXIT.unknown, `${failure.message}. The request may have been done`);
}
