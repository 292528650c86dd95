/** A namespace of its own on the API server that `E2E_KUBECONFIG` names, for the tests of one file. */
import { randomBytes } from 'node:crypto';
import { after } from 'node:test';
import { NAMESPACE } from '../../../../operator/src/kube/builtin-kinds.ts';
import { apiServerFromEnvironment } from '../../../../operator/src/kube/kubeconfig.ts';
import { HttpTransport } from '../../../../operator/src/kube/http-transport.ts';
import { KubeApi } from '../../../../operator/src/kube/kube-api.ts';
import { useTestCluster } from '../../../testing/api-server.ts';

export interface RealServer {
  readonly kubeconfig: string;
  readonly transport: HttpTransport;
  readonly api: KubeApi;
  /** Created on first use, and removed after the file's tests. */
  namespace(): Promise<string>;
}

/** Returns `undefined` if no cluster is configured. The caller then skips its tests and reports why. */
export function realServer(): RealServer | undefined {
  const kubeconfig = useTestCluster();
  if (kubeconfig === undefined) return undefined;
  const access = apiServerFromEnvironment();
  const transport = new HttpTransport({ access, userAgent: 'paxoskv-operator/test', observer: () => {} });
  const api = new KubeApi({ transport, fieldManager: 'paxoskv-test' });
  const name = `paxoskv-test-${randomBytes(4).toString('hex')}`;
  const object = { apiVersion: 'v1', kind: 'Namespace', metadata: { name } };
  let made: ReturnType<typeof api.create> | undefined;
  after(async () => {
    if (made !== undefined) await api.delete(NAMESPACE, (await made).metadata);
    transport.close();
  });
  return {
    kubeconfig,
    transport,
    api,
    async namespace() {
      made ??= api.create(NAMESPACE, object);
      return (await made).metadata.name;
    },
  };
}
