/**
 * Connects a simulated world to the fake API server. The actions of the kubelet and the Kubernetes
 * controllers are synchronized between the two, and the simulated replicas serve real admin ports on loopback
 * addresses.
 */
import { randomInt } from 'node:crypto';
import http, { type IncomingMessage, type ServerResponse } from 'node:http';
import net from 'node:net';
import { TLSSocket } from 'node:tls';
import { isDeepStrictEqual } from 'node:util';
import { podSpec, secretVolumes } from '../src/controller/pod-specs.ts';
import { dataOf, type SecretData } from '../src/controller/secret-data.ts';
import { PORTS } from '../src/desired/ports.ts';
import { CONFIG_MAP, PERSISTENT_VOLUME_CLAIM, POD, SECRET, STATEFUL_SET } from '../src/kube/builtin-kinds.ts';
import type { Kind } from '../src/kube/kind.ts';
import type { Live } from '../src/kube/kube-object.ts';
import { requestedStorage } from '../src/controller/read-claims.ts';
import { readOrders } from '../src/controller/read-objects.ts';
import type { ReplicaReport } from '../src/plan/observed.ts';
import type { LooseObject } from '../src/controller/cluster-objects.ts';
import type { FakeApiServer } from './fake-api-server.ts';
import { ModelRefusal } from './membership-model.ts';
import { type AdminAction, administer } from './model-admin.ts';
import { reportOf } from './model-status.ts';
import type { SeenRequest } from './requests.ts';
import { NAME, type World, type WorldPod, type WorldVolume } from './world.ts';

const STEP_MS = 20;
const ORDINALS_MAX = 5;

/** What the replicas of an image with one of these tags report. All other images have the current release. */
const RELEASES = new Map([
  ['0.5.0', { release: '0.5.0', supports: undefined }],
  ['0.6.0', { release: '0.6.0', supports: 7 }],
]);
const CURRENT_RELEASE = { release: '0.7.0', supports: 8 };

interface SetFields {
  readonly spec: {
    readonly replicas: number;
    readonly volumeClaimTemplates: readonly [{ readonly spec: object }];
    readonly template: {
      readonly metadata: { readonly labels: Readonly<Record<string, string>> };
      readonly spec: { readonly containers: readonly { readonly image: string }[] };
    };
  };
}

export class WorldInApiServer {
  readonly world: World;
  /** The settings that the operator last sent. The model has no data, so all its replicas share them. */
  managedSettings: Readonly<Record<string, string>> = {};
  /** The cluster version that the replicas report. */
  clusterVersion = 8;
  /** The gateways of an earlier release that replicas of release 0.6.0 report. */
  olderGateways: readonly string[] = [];
  readonly #server: FakeApiServer;
  readonly #namespace: string;
  /** A loopback subnet, so that each pod has its own address and can use the standard ports. */
  readonly #network = `127.${randomInt(1, 255)}.${randomInt(0, 255)}`;
  /**
   * The uid that the API server assigned to each simulated object, and its last written state, keyed by kind
   * and name.
   */
  readonly #mirrored = new Map<string, { readonly uid: string; written: string }>();
  readonly #listeners: net.Server[] = [];
  readonly #sockets = new Set<net.Socket>();
  /** By the name of the pod: the certificate that it was started with, if it uses TLS. */
  readonly #certificates = new Map<string, SecretData | undefined>();
  #timer: NodeJS.Timeout | undefined;

  constructor(world: World, server: FakeApiServer, namespace: string) {
    this.world = world;
    this.#server = server;
    this.#namespace = namespace;
  }

  async start(): Promise<void> {
    for (let ordinal = 0; ordinal < ORDINALS_MAX; ordinal += 1) {
      const listener = this.#adminPort(`${NAME}-${ordinal}`);
      this.#listeners.push(listener);
      await new Promise<void>((resolve, reject) => {
        listener.once('error', reject);
        listener.listen(PORTS.admin, this.address(ordinal), resolve);
      });
    }
    this.#timer = setInterval(() => this.#step(), STEP_MS);
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer);
    const closed = this.#listeners.map((listener) => new Promise((resolve) => listener.close(resolve)));
    for (const socket of this.#sockets) socket.destroy();
    await Promise.all(closed);
  }

  /** Returns the address of the pod with this ordinal. */
  address(ordinal: number): string {
    return `${this.#network}.${ordinal + 1}`;
  }

  // --- Synchronization ----------------------------------------------------------------------------

  #step(): void {
    this.#takeStatefulSet();
    for (const pod of this.world.pods.values()) this.#takePod(pod);
    for (const volume of this.world.volumes.values()) this.#takeVolume(volume);
    this.world.step();
    this.#giveStatefulSet();
    for (const volume of this.world.volumes.values()) this.#giveVolume(volume);
    for (const pod of this.world.pods.values()) this.#givePod(pod);
    this.#removeGone(POD, new Set(this.world.pods.keys()));
    this.#removeGone(PERSISTENT_VOLUME_CLAIM, new Set(this.world.volumes.keys()));
  }

  #find(kind: Kind, name: string): LooseObject | undefined {
    return this.#server.find(kind, { namespace: this.#namespace, name });
  }

  #takeStatefulSet(): void {
    const live = this.#find(STATEFUL_SET, NAME);
    this.world.orders = readOrders(this.#find(CONFIG_MAP, `${NAME}-orders`));
    if (live === undefined) {
      const { uid = '' } = this.world.statefulSet ?? {};
      const isOrphaning = ({ body }: SeenRequest): boolean =>
        isDeepStrictEqual(body, { ...(body as object), preconditions: { uid }, propagationPolicy: 'Orphan' });
      if (uid !== '' && !this.#server.writes.some(isOrphaning))
        for (const pod of this.world.pods.values()) pod.deleting = true;
      this.world.statefulSet = undefined;
      return;
    }
    const { spec } = live as unknown as SetFields;
    const observedImage = this.world.statefulSet?.observedImage ?? '';
    this.world.statefulSet = {
      uid: live.metadata.uid,
      resourceVersion: 1,
      replicas: spec.replicas,
      image: spec.template.spec.containers[0]?.image ?? '',
      observedImage,
    };
  }

  #giveStatefulSet(): void {
    const live = this.#find(STATEFUL_SET, NAME);
    if (live === undefined || this.world.statefulSet === undefined) return;
    const status = {
      observedGeneration: live.metadata.generation,
      updateRevision: `revision-of-${this.world.statefulSet.observedImage}`,
    };
    this.#write(STATEFUL_SET, live, status);
  }

  #takePod(pod: WorldPod): void {
    const live = this.#find(POD, pod.name);
    const known = this.#mirrored.get(`${POD.kind}/${pod.name}`);
    if (known === undefined) return;
    if (live?.metadata.uid !== known.uid) {
      pod.deleting = true;
      pod.stepsLeft = 1;
    } else pod.labelledLeader = live.metadata.labels?.['paxoskv.dev/role'] === 'leader';
  }

  #givePod(pod: WorldPod): void {
    const known = this.#mirrored.get(`${POD.kind}/${pod.name}`);
    const live = this.#find(POD, pod.name) ?? (known === undefined ? this.#createPod(pod) : undefined);
    if (live === undefined) return;
    const ready = this.#reportOf(pod)?.ready === true;
    const state = pod.running
      ? { running: {} }
      : pod.exitCode === undefined
        ? { waiting: { reason: pod.waitingReason } }
        : { waiting: { reason: pod.waitingReason }, lastState: { terminated: { exitCode: pod.exitCode } } };
    this.#write(POD, live, {
      podIP: this.address(pod.ordinal),
      conditions: [{ type: 'Ready', status: ready ? 'True' : 'False' }],
      containerStatuses: [
        {
          name: 'node',
          state,
          lastState: pod.exitCode === undefined ? {} : { terminated: { exitCode: pod.exitCode } },
        },
      ],
    });
  }

  #createPod(pod: WorldPod): LooseObject {
    const { spec } = this.#find(STATEFUL_SET, NAME) as unknown as SetFields;
    const labels = { ...spec.template.metadata.labels, 'controller-revision-hash': pod.revision };
    const live = this.#create(POD, pod.name, labels, spec.template.spec);
    const secretName = secretVolumes(podSpec(live)).get('tls');
    this.#certificates.set(
      pod.name,
      secretName === undefined ? undefined : dataOf(this.#find(SECRET, secretName)),
    );
    return live;
  }

  #takeVolume(volume: WorldVolume): void {
    const known = this.#mirrored.get(`${PERSISTENT_VOLUME_CLAIM.kind}/${volume.name}`);
    if (known === undefined) return;
    const live = this.#find(PERSISTENT_VOLUME_CLAIM, volume.name);
    if (live?.metadata.uid === known.uid) return;
    volume.deleting = true;
  }

  #giveVolume(volume: WorldVolume): void {
    const known = this.#mirrored.get(`${PERSISTENT_VOLUME_CLAIM.kind}/${volume.name}`);
    const found = this.#find(PERSISTENT_VOLUME_CLAIM, volume.name);
    const set = this.#find(STATEFUL_SET, NAME);
    if (found === undefined && (known !== undefined || set === undefined)) return;
    const live =
      found ??
      this.#create(
        PERSISTENT_VOLUME_CLAIM,
        volume.name,
        set?.metadata.labels ?? {},
        (set as unknown as SetFields).spec.volumeClaimTemplates[0].spec,
      );
    const capacity = { storage: requestedStorage(live).size };
    this.#write(PERSISTENT_VOLUME_CLAIM, live, { phase: 'Bound', capacity });
  }

  #create(kind: Kind, name: string, labels: Readonly<Record<string, string>>, spec: object): LooseObject {
    const { apiVersion } = kind;
    const object = {
      apiVersion,
      kind: kind.kind,
      metadata: { namespace: this.#namespace, name, labels },
      spec,
    };
    const live = this.#server.create(kind, object) as LooseObject;
    this.#mirrored.set(`${kind.kind}/${name}`, { uid: live.metadata.uid, written: '' });
    return live;
  }

  #write(kind: Kind, live: Live, status: object): void {
    const { name, uid } = live.metadata;
    const key = `${kind.kind}/${name}`;
    const text = JSON.stringify(status);
    const known = this.#mirrored.get(key);
    if (known?.uid === uid && known.written === text) return;
    this.#server.setStatus(kind, { namespace: this.#namespace, name }, status);
    this.#mirrored.set(key, { uid, written: text });
  }

  #removeGone(kind: Kind, names: ReadonlySet<string>): void {
    for (const key of this.#mirrored.keys()) {
      const [of, name = ''] = key.split('/');
      if (of !== kind.kind || names.has(name)) continue;
      const live = this.#find(kind, name);
      if (live !== undefined) this.#server.delete(kind, { namespace: this.#namespace, name });
      this.#mirrored.delete(key);
    }
  }

  // --- The admin ports ----------------------------------------------------------------------------

  /** A replica of the current release is not ready below version 7. */
  #reportOf(pod: WorldPod): ReplicaReport | undefined {
    const report = reportOf(this.world, pod);
    if (report === undefined) return undefined;
    const members = report.members.map((member) => {
      const home = this.world.pods.get(podOf(member.host));
      return { ...member, supports: (home && releaseOf(home).supports) ?? 6 };
    });
    const mayServe = releaseOf(pod) !== CURRENT_RELEASE || this.clusterVersion >= 7;
    return { ...report, members, ready: report.ready && mayServe };
  }

  #adminPort(name: string): net.Server {
    const server = http.createServer((request, response) => void this.#serve(name, request, response));
    return net.createServer({ noDelay: true }, (socket) => {
      this.#sockets.add(socket);
      socket.once('close', () => this.#sockets.delete(socket));
      const files = this.#certificates.get(name);
      const secure =
        files && new TLSSocket(socket, { isServer: true, cert: files['tls.crt'], key: files['tls.key'] });
      server.emit('connection', secure ?? socket);
    });
  }

  async #serve(name: string, request: IncomingMessage, response: ServerResponse): Promise<void> {
    const pod = this.world.pods.get(name);
    const report = pod && this.#reportOf(pod);
    if (pod === undefined || report === undefined) {
      response.destroy();
      return;
    }
    const secret =
      (this.#find(SECRET, `${NAME}-cluster-secret`)?.['data'] as Record<string, string> | undefined)?.[
        'secret'
      ] ?? '';
    if (request.headers.authorization !== `Bearer ${Buffer.from(secret, 'base64').toString()}`) {
      return answer(response, 401, { detail: 'no' });
    }
    if (request.method === 'GET') {
      const managedSettings = Object.entries(this.managedSettings).map(([key, value]) => ({
        name: key,
        value,
      }));
      return answer(response, 200, {
        ...statusOf(report),
        ...releaseOf(pod),
        ...(releaseOf(pod).release === '0.6.0' && { olderGateways: this.olderGateways }),
        version: report.cluster === undefined ? null : this.clusterVersion,
        managedSettings,
      });
    }
    const chunks: Buffer[] = [];
    for await (const chunk of request) chunks.push(chunk as Buffer);
    const text = Buffer.concat(chunks).toString();
    // The model has neither clients nor users.
    if (['/v1/clients/disconnect', '/v1/password-check'].includes(request.url ?? ''))
      return answer(response, 404, { detail: 'no such route' });
    if (request.url === '/v1/version') {
      this.clusterVersion = (JSON.parse(text) as { version: number }).version;
      return answer(response, 200, { done: true });
    }
    if (request.url === '/v1/settings/managed') {
      this.managedSettings = (JSON.parse(text) as { settings: Record<string, string> }).settings;
      return answer(response, 200, { settings: [] });
    }
    try {
      administer(
        this.world,
        adminAction(name, request, text === '' ? {} : (JSON.parse(text) as Record<string, unknown>)),
      );
      answer(response, 200, { done: true });
    } catch (error) {
      if (!(error instanceof ModelRefusal)) throw error;
      answer(response, 409, { type: `https://paxoskv.dev/problems/${error.message}`, detail: error.message });
    }
  }
}

function releaseOf({ image }: WorldPod): { readonly release: string; readonly supports: number | undefined } {
  return RELEASES.get(image.split(':').at(-1) ?? '') ?? CURRENT_RELEASE;
}

/** The answer of a replica to `GET /v1/status`, with all fields. */
function statusOf({ version: release, members, ...report }: ReplicaReport): object {
  const ports = { peerPort: 0, redisPort: 0, clusterPort: 0, httpPort: 0, adminPort: 0 };
  return {
    ...report,
    release,
    cluster: report.cluster ?? null,
    leader: report.leader ?? null,
    changeUnderWay: report.changeUnderWay ?? null,
    applied: report.chosen,
    durable: report.chosen,
    revision: 0,
    keys: 0,
    databases: [],
    search: { defaultDialect: 2, count: 0, indexes: [] },
    dataQuotaBytes: 0,
    slowedGateways: [],
    logReaders: [],
    quarantined: false,
    differences: [],
    digest: { slot: 0, value: '' },
    uptimeMs: 0,
    members: members.map(({ host, lagSlots, ...member }) => ({
      ...member,
      lagSlots: lagSlots ?? null,
      roundTripMs: null,
      addresses: { host, ...ports },
    })),
  };
}

function answer(response: ServerResponse, status: number, body: object): void {
  response.writeHead(status, { 'Content-Type': 'application/json' });
  response.end(JSON.stringify(body));
}

function podOf(host: unknown): string {
  return String(host).split('.')[0] ?? '';
}

function adminAction(
  leaderPod: string,
  request: IncomingMessage,
  content: Record<string, unknown>,
): AdminAction {
  const [, , what, id = '', verb] = (request.url ?? '').split('/');
  if (what === 'bootstrap') {
    const initialMembers = (content['members'] as { id: string; host: string }[]).map((each) => ({
      id: each.id,
      pod: podOf(each.host),
    }));
    return {
      kind: 'bootstrap',
      pod: leaderPod,
      clusterId: String(content['cluster']),
      seed: String(content['replica']),
      initialMembers,
      version: Number(content['version']),
    };
  }
  if (what === 'transfer') return { kind: 'transfer', leaderPod, to: String(content['to']) };
  if (request.method === 'DELETE') return { kind: 'removeMember', leaderPod, id };
  if (verb === 'promote') return { kind: 'promote', leaderPod, id };
  return { kind: 'addLearner', leaderPod, id: String(content['id']), pod: podOf(content['host']) };
}
