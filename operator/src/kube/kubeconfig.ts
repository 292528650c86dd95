/**
 * The address of the API server and the credentials, from a kubeconfig or the service account of the pod.
 * The client library supports all forms of credentials and reloads tokens, so each request asks it again.
 */
import { readFileSync } from 'node:fs';
import type { Agent, RequestOptions } from 'node:https';
import { KubeConfig } from '@kubernetes/client-node';
import { type Environment, environmentProxy } from './environment-proxy.ts';
import { InvalidAccess } from './errors.ts';

const POD_NAMESPACE_FILE = '/var/run/secrets/kubernetes.io/serviceaccount/namespace';

export interface Credentials {
  /** For `node:https`: headers, certificates, the server's name, `auth`. */
  readonly options: RequestOptions;
  /** The library's agent, if the kubeconfig names a proxy. */
  readonly proxyAgent: Agent | undefined;
}

export interface ApiServerAccess {
  /** The API server's address. */
  readonly server: URL;
  /** From the environment; undefined for a direct connection or with `proxyAgent`. */
  readonly proxy: URL | undefined;
  /** The namespace of the current context or of the pod, else `default`. */
  readonly namespace: string;
  credentials(): Promise<Credentials>;
}

/**
 * From `KUBECONFIG`, else `~/.kube/config`, else the service account of the pod.
 *
 * @throws {InvalidAccess}
 */
export function apiServerFromEnvironment(): ApiServerAccess {
  const config = new KubeConfig();
  config.loadFromDefault();
  return apiServerOf(config, process.env);
}

/**
 * A proxy in the kubeconfig has precedence over one in the environment.
 *
 * @throws {InvalidAccess} if the current context has no cluster, or a URL is invalid
 */
export function apiServerOf(config: KubeConfig, environment: Environment = {}): ApiServerAccess {
  const cluster = config.getCurrentCluster();
  if (cluster === null) {
    throw new InvalidAccess(
      `kubeconfig: current-context must name a context with a cluster, but is "${config.currentContext}"`,
    );
  }
  if (!URL.canParse(cluster.server)) {
    throw new InvalidAccess(`kubeconfig: the server of a cluster must be a URL, but is "${cluster.server}"`);
  }
  const server = new URL(cluster.server);
  return {
    server,
    proxy: cluster.proxyUrl === undefined ? environmentProxy(server, environment) : undefined,
    namespace: config.getContextObject(config.currentContext)?.namespace ?? podNamespace() ?? 'default',
    async credentials() {
      const { agent, ...options }: RequestOptions = await optionsFrom(config);
      return { options, proxyAgent: cluster.proxyUrl === undefined ? undefined : (agent as Agent) };
    },
  };
}

async function optionsFrom(config: KubeConfig): Promise<RequestOptions> {
  const options: RequestOptions = {};
  await config.applyToHTTPSOptions(options);
  return options;
}

function podNamespace(): string | undefined {
  try {
    return readFileSync(POD_NAMESPACE_FILE, 'utf8').trim();
  } catch (error) {
    // Not in a pod.
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}
