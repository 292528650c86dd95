/** Requests to the admin ports of a cluster's pods. They need neither the operator nor a quorum. */
import type { IncomingMessage } from 'node:http';
import { EXIT } from '../../node/lib/cli/exit-code.ts';
import { CommandFailure } from '../../node/lib/cli/failure.ts';
import { jsonObject, problemOf, Refusal } from '../../node/ctl/client/problem.ts';
import { readBody } from '../../node/lib/admin-api/response-body.ts';
import { MalformedResponse } from '../../node/lib/admin-api/response-fields.ts';
import { HttpClient } from '../../node/lib/admin-api/http-client.ts';
import {
  EARLIER_RELEASE_REMEDY,
  EarlierRelease,
  parseReplicaStatus,
} from '../../node/lib/admin-api/replica-status.ts';
import { CLUSTER_SECRET_KEY } from '../src/desired/cluster-secret.ts';
import { clusterSecretName } from '../src/desired/names.ts';
import { PORTS } from '../src/desired/ports.ts';
import { rootName } from '../src/desired/shard-labels.ts';
import type { PaxosCluster } from '../src/resource/paxos-cluster.ts';
import { asFailure, type Kubectl } from './kubectl.ts';
import { connectToPod, noAnswer, type Route } from './pod-socket.ts';
import { type Pod, replicaPods, whyNotRunning } from './pods.ts';
import { readPassword, readTls } from './secrets.ts';
import type { Replica } from './survey.ts';

export class AdminPorts {
  readonly #http = new HttpClient({ keepAlive: false });
  readonly #kubectl: Kubectl;
  readonly #cluster: PaxosCluster;
  #credentials: Promise<[string, Route['tls']]> | undefined;

  constructor(kubectl: Kubectl, cluster: PaxosCluster) {
    this.#kubectl = kubectl;
    this.#cluster = cluster;
  }

  /** Returns each pod with its status, or with the reason why it has none. */
  async survey(): Promise<Replica[]> {
    const pods = await replicaPods(this.#kubectl, this.#cluster.metadata.name);
    return await Promise.all(pods.map((pod) => this.replicaIn(pod)));
  }

  async replicaIn(pod: Pod): Promise<Replica> {
    const { name } = pod.metadata;
    if (whyNotRunning(pod) !== undefined) return { name, pod };
    try {
      return { name, pod, status: parseReplicaStatus(jsonObject(await this.ask(name, '/v1/status'))) };
    } catch (error) {
      return { name, pod, failure: statusFailure(name, error) };
    }
  }

  /**
   * Sends a POST if there is a body, and otherwise a GET. Throws `CommandFailure` unless the status is 200.
   */
  async ask(pod: string, path: string, body?: object): Promise<Buffer> {
    return await readBody(await this.open(pod, path, body)).catch((error: unknown) => {
      throw connectionLost(pod, error, body);
    });
  }

  /** The same, but returns the body of the response as a stream. */
  async open(pod: string, path: string, body?: object): Promise<IncomingMessage> {
    const [kubectl, cluster] = [this.#kubectl, this.#cluster];
    this.#credentials ??= Promise.all([
      readPassword(kubectl, clusterSecretName(rootName(cluster)), CLUSTER_SECRET_KEY),
      readTls(kubectl, cluster),
    ]);
    const [secret, tls] = await this.#credentials;
    const socket = await connectToPod({ kubectl, cluster, tls }, pod, PORTS.admin);
    try {
      const response = await this.#http.open(
        { host: 'localhost', port: PORTS.admin, secret, socket },
        {
          path,
          headers: { 'Content-Type': 'application/json' },
          ...(body === undefined ? {} : { method: 'POST', body: JSON.stringify(body) }),
        },
      );
      if (response.statusCode === 200) return response;
      const { exitCode, message } = new Refusal(
        pod,
        problemOf(response.statusCode ?? 0, await readBody(response)),
      );
      throw new CommandFailure(exitCode, message, kubectl.suggestStatus(cluster.metadata.name));
    } catch (error) {
      socket.destroy();
      throw error instanceof CommandFailure ? error : connectionLost(pod, error, body);
    }
  }
}

function connectionLost(pod: string, error: unknown, body: object | undefined): CommandFailure {
  const failure = noAnswer(pod, error);
  return body === undefined
    ? failure
    : new CommandFailure(EXIT.unknown, `${failure.message}. The request may or may not have taken effect`);
}

function statusFailure(pod: string, error: unknown): CommandFailure {
  if (error instanceof EarlierRelease)
    return new CommandFailure(EXIT.refused, `cannot use ${pod}: ${error.message}`, EARLIER_RELEASE_REMEDY);
  return error instanceof MalformedResponse ? noAnswer(pod, error) : asFailure(error);
}
