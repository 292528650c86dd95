/**
 * The files of the bundle for OperatorHub and the Operator Lifecycle Manager (OLM), made from
 * `manifests/crd.yaml`, `manifests/operator.yaml` and the chart.
 */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { dump, load, loadAll } from 'js-yaml';
import { OWNED_KINDS } from '../operator/src/controller/cluster-objects.ts';
import { NODE_IMAGE, VERSION } from '../operator/src/resource/release.ts';
import type { RecordNode } from '../operator/src/resource/schema/description.ts';
import { SPEC } from '../operator/src/resource/spec/spec.ts';
import { STATUS } from '../operator/src/resource/status/status.ts';
import { INSTALL_MANIFEST } from './generate/install-manifest.ts';
import type { GeneratedFile } from './generate/draft.ts';

const NAME = 'paxoskv-operator';
const OPERATOR_IMAGE = `paxoskv/operator:${VERSION}`;
const LABELS = {
  'operators.operatorframework.io.bundle.mediatype.v1': 'registry+v1',
  'operators.operatorframework.io.bundle.manifests.v1': 'manifests/',
  'operators.operatorframework.io.bundle.metadata.v1': 'metadata/',
  'operators.operatorframework.io.bundle.package.v1': NAME,
  'operators.operatorframework.io.bundle.channels.v1': 'candidate',
  'operators.operatorframework.io.bundle.channel.default.v1': 'candidate',
};
const DESCRIPTION = `PaxosKV is a replicated key-value store for Redis clients. It is linearizable and loses no acknowledged write.

For each PaxosCluster, the operator creates pods, volumes, Services and a password. It scales and updates the cluster one replica at a time, keeps a quorum, and replaces lost volumes.

A cluster needs a StorageClass for block storage. Applications find the address and the password in the Secret named in status.binding.
`;
/** The widgets that OLM consoles use for these fields. */
const WIDGETS: Readonly<Record<string, string>> = {
  resources: 'urn:alm:descriptor:com.tectonic.ui:resourceRequirements',
  conditions: 'urn:alm:descriptor:io.kubernetes.conditions',
};

interface Manifest {
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly labels: object };
  readonly rules?: readonly object[];
  readonly spec?: object;
}

interface DeploymentSpec {
  readonly template: { readonly spec: { readonly containers: [{ args: string[]; env?: object[] }] } };
}

interface Chart {
  readonly description: string;
  readonly kubeVersion: string;
  readonly keywords: readonly string[];
  readonly annotations: Readonly<
    Record<`artifacthub.io/${'crds' | 'crdsExamples' | 'operatorCapabilities'}`, string>
  >;
}

/** `repository` has the images `operator` and `node`. */
export function bundleFiles(repository: string): GeneratedFile[] {
  const objects = ['manifests/crd.yaml', INSTALL_MANIFEST].flatMap(
    (file) => loadAll(read(file)) as Manifest[],
  );
  const find = (kind: string, name = NAME): Manifest => {
    const found = objects.find((each) => each.kind === kind && each.metadata.name === name);
    if (found === undefined) throw new Error(`the manifests have no ${kind} ${name}`);
    return found;
  };
  // OLM chooses the namespace.
  const copy = (kind: string, name = NAME): Manifest => {
    const found = find(kind, name);
    return { ...found, metadata: { name, labels: found.metadata.labels } };
  };
  // OLM grants them in the namespaces that the operator manages, and in its own.
  const rules = [find('ClusterRole'), find('Role', `${NAME}-lease`)].flatMap((role) => role.rules ?? []);
  const documents = {
    [`manifests/${NAME}.clusterserviceversion.yaml`]: serviceVersion(deployment(find('Deployment')), rules),
    'manifests/paxosclusters.crd.yaml': copy('CustomResourceDefinition', 'paxosclusters.paxoskv.dev'),
    'manifests/metrics.service.yaml': copy('Service'),
    'manifests/service-binding.clusterrole.yaml': copy('ClusterRole', `${NAME}-view`),
    'metadata/annotations.yaml': { annotations: LABELS },
  };
  const labels = Object.entries(LABELS).map(([key, value]) => `LABEL ${key}=${value}\n`);
  return [
    ...Object.entries(documents).map(([file, object]) => ({
      path: file,
      text: dump(object, { lineWidth: -1, noRefs: true }).replaceAll(
        /paxoskv(?=\/(?:node|operator):)/g,
        repository,
      ),
    })),
    {
      path: 'bundle.Dockerfile',
      text: `FROM scratch\n${labels.join('')}COPY manifests /manifests/\nCOPY metadata /metadata/\n`,
    },
  ];
}

/**
 * OLM names the namespaces to manage in an annotation of the pod. The Lease is in the operator's own by
 * default.
 */
function deployment(manifest: Manifest): object {
  const spec = structuredClone(manifest.spec) as DeploymentSpec;
  const [container] = spec.template.spec.containers;
  const fieldRef = { fieldPath: "metadata.annotations['olm.targetNamespaces']" };
  container.env = [...(container.env ?? []), { name: 'WATCH_NAMESPACE', valueFrom: { fieldRef } }];
  container.args = [
    ...container.args.filter((each) => !each.startsWith('--lease-namespace=')),
    '--namespaces=$(WATCH_NAMESPACE)',
  ];
  return { name: NAME, label: manifest.metadata.labels, spec };
}

function serviceVersion(operator: object, rules: readonly object[]): object {
  const { description, kubeVersion, keywords, annotations } = load(
    read('charts/paxoskv-operator/Chart.yaml'),
  ) as Chart;
  const owned = (load(annotations['artifacthub.io/crds']) as object[]).map((definition) => ({
    ...definition,
    resources: OWNED_KINDS.map(({ kind, apiVersion }) => ({
      kind,
      name: '',
      version: path.posix.basename(apiVersion),
    })),
    specDescriptors: descriptors(SPEC),
    statusDescriptors: descriptors(STATUS),
  }));
  return {
    apiVersion: 'operators.coreos.com/v1alpha1',
    kind: 'ClusterServiceVersion',
    metadata: {
      name: `${NAME}.v${VERSION}`,
      annotations: {
        'alm-examples': JSON.stringify(load(annotations['artifacthub.io/crdsExamples'])),
        capabilities: annotations['artifacthub.io/operatorCapabilities'],
        categories: 'Database',
        containerImage: OPERATOR_IMAGE,
        description,
        'olm.skipRange': `<${VERSION}`,
      },
    },
    spec: {
      displayName: 'PaxosKV',
      description: DESCRIPTION,
      version: VERSION,
      maturity: 'alpha',
      minKubeVersion: /\d+\.\d+\.\d+/.exec(kubeVersion)?.[0],
      keywords,
      provider: { name: 'PaxosKV' },
      icon: [{ mediatype: 'image/svg+xml', base64data: btoa(read('operator/console/icon.svg')) }],
      installModes: ['OwnNamespace', 'SingleNamespace', 'MultiNamespace', 'AllNamespaces'].map((type) => ({
        type,
        supported: true,
      })),
      customresourcedefinitions: { owned },
      install: {
        strategy: 'deployment',
        spec: { permissions: [{ serviceAccountName: NAME, rules }], deployments: [operator] },
      },
      relatedImages: [
        { name: 'operator', image: OPERATOR_IMAGE },
        { name: 'node', image: NODE_IMAGE },
      ],
    },
  };
}

function descriptors({ fields }: RecordNode): object[] {
  return Object.entries(fields).map(([name, { node }]) => ({
    path: name,
    displayName: name.replaceAll(/[A-Z]/g, ' $&').replace(/^./, (first) => first.toUpperCase()),
    description: node.meaning,
    ...(name in WIDGETS ? { 'x-descriptors': [WIDGETS[name]] } : {}),
  }));
}

function read(file: string): string {
  return readFileSync(path.join(import.meta.dirname, '..', file), 'utf8');
}
