/**
 * The Helm charts: their values are documented, validated and match this release, and the generated objects
 * grant exactly the permissions that the operator needs.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, it, test } from 'node:test';
import { load } from 'js-yaml';
import {
  CLUSTER_PERMISSIONS,
  REFUSAL_PERMISSIONS,
  REPLACEMENT_PERMISSIONS,
} from '../../operator/src/controller/permissions.ts';
import { parsePaxosCluster } from '../../operator/src/resource/paxos-cluster.ts';
import { ACCEPTED_SPECS } from '../../operator/src/resource/testing/accepted-specs.ts';
import { FULL_SPEC } from '../../operator/src/desired/testing/input-example.ts';
import { ruleGroups } from '../../monitoring/alerts/rules.ts';
import { NODE_IMAGE, VERSION } from '../../operator/src/resource/release.ts';
import { leaseRules, type Rule, rulesOf } from '../../scripts/generate/operator-chart.ts';
import { leavesOf, unexplained, valueRows } from '../../scripts/generate/value-table.ts';
import { helm, helmMissing, type Manifest, rendered } from '../testing/helm.ts';

const root = path.join(import.meta.dirname, '../..');
const CHARTS = ['paxoskv-operator', 'paxoskv-cluster'] as const;

function read(file: string): string {
  return readFileSync(path.join(root, file), 'utf8');
}

interface JsonSchema {
  readonly properties?: Readonly<Record<string, JsonSchema>>;
}

/** The paths that a schema defines, down to the level at which any value is allowed. */
function schemaLeaves({ properties }: JsonSchema, at: readonly string[] = []): string[] {
  if (properties === undefined) return [at.join('.')];
  return Object.entries(properties).flatMap(([name, schema]) => schemaLeaves(schema, [...at, name]));
}

for (const chart of CHARTS) {
  const values = read(`charts/${chart}/values.yaml`);
  const schema = JSON.parse(read(`charts/${chart}/values.schema.json`)) as JsonSchema;

  test(`${chart} is of this release`, () => {
    const about = load(read(`charts/${chart}/Chart.yaml`)) as Record<string, unknown> & {
      annotations: Record<string, string>;
    };
    assert.equal(about['version'], VERSION);
    assert.equal(about['appVersion'], VERSION);
    assert.ok(about.annotations['artifacthub.io/images']?.includes(NODE_IMAGE));
  });

  test(`every value of ${chart} has an explanation and a place in the schema`, () => {
    assert.deepEqual(unexplained(values), []);
    const known = schemaLeaves(schema);
    const strangers = leavesOf(load(values)).filter(
      (leaf) =>
        !known.some((each) => leaf === each || leaf.startsWith(`${each}.`) || each.startsWith(`${leaf}.`)),
    );
    assert.deepEqual(strangers, []);
  });

  test(`the schema of ${chart} names nothing that values.yaml does not`, () => {
    const explained = valueRows(values).map((row) => row.path);
    const unknown = schemaLeaves(schema).filter(
      (leaf) => leaf !== 'global' && !explained.some((each) => leaf === each || leaf.startsWith(`${each}.`)),
    );
    assert.deepEqual(unknown, []);
  });
}

const RIGHTS = ['Role', 'ClusterRole'];

function rolesOf(objects: readonly Manifest[]): (Manifest & { readonly rules: readonly Rule[] })[] {
  return objects.filter(({ kind }) => RIGHTS.includes(kind)) as never;
}

/** An annotation of the PaxosCluster CRD. */
function onDefinition(name: string, values: object): unknown {
  return rendered('paxoskv-operator', values).find(({ kind }) => kind === 'CustomResourceDefinition')
    ?.metadata.annotations?.[name];
}

/** The dashboards are the only ConfigMaps in the operator's chart. */
function dashboardsOf(values: object): Manifest[] {
  return rendered('paxoskv-operator', values).filter(({ kind }) => kind === 'ConfigMap');
}

/** Roles for users are recognized by the label that aggregates them into Kubernetes' built-in roles. */
function isForPeople({ metadata }: Manifest): boolean {
  return Object.keys(metadata.labels ?? {}).some((name) => name.includes('/aggregate-to-'));
}

describe('the charts, made by Helm', { skip: helmMissing() ?? false }, () => {
  for (const chart of CHARTS) {
    it(`finds nothing to complain about in ${chart}`, () => {
      const { accepted, stdout, stderr } = helm(['lint', '--strict', `charts/${chart}`]);
      assert.ok(accepted, stdout + stderr);
    });

    it(`refuses a value that ${chart} does not have`, () => {
      const { accepted, stderr } = helm(['template', `charts/${chart}`, '--set', 'noSuchValue=1']);
      assert.ok(!accepted && stderr.includes('noSuchValue'), stderr);
    });
  }

  it('gives the operator everywhere the rights that it uses, and no others', () => {
    const roles = rolesOf(rendered('paxoskv-operator')).filter((role) => !isForPeople(role));
    assert.deepEqual(
      roles.map(({ kind, rules }) => ({ kind, rules })),
      [
        {
          kind: 'ClusterRole',
          rules: rulesOf([...CLUSTER_PERMISSIONS, ...REPLACEMENT_PERMISSIONS, ...REFUSAL_PERMISSIONS]),
        },
        { kind: 'Role', rules: leaseRules('here-paxoskv-operator') },
      ],
    );
  });

  it('grants or withholds the rights to replace members on request', () => {
    for (const [watchNamespaces, replaceMembers, permissions] of [
      [['shop'], true, REPLACEMENT_PERMISSIONS],
      [[], false, CLUSTER_PERMISSIONS],
    ] as const) {
      const rbac = { aggregateClusterRoles: false, refuseWithoutGateway: false, replaceMembers };
      const roles = rolesOf(rendered('paxoskv-operator', { watchNamespaces, rbac }));
      assert.deepEqual(
        roles.filter(({ kind }) => kind === 'ClusterRole').map(({ rules }) => rules),
        [rulesOf(permissions)],
      );
    }
  });

  it('lets the operator of some namespaces write EndpointSlices only there', () => {
    const rbac = { aggregateClusterRoles: false, refuseWithoutGateway: true };
    const roles = rolesOf(rendered('paxoskv-operator', { watchNamespaces: ['shop'], rbac }));
    const granting = (resource: string) =>
      roles.filter(({ rules }) => JSON.stringify(rules).includes(`"${resource}"`)).map(({ kind }) => kind);
    assert.deepEqual(['nodes', 'endpointslices', 'persistentvolumes'].map(granting), [
      ['ClusterRole'],
      ['Role'],
      [],
    ]);
  });

  it('gives the operator of some namespaces no rights anywhere else', () => {
    const objects = rendered('paxoskv-operator', {
      watchNamespaces: ['shop', 'stage'],
      rbac: { aggregateClusterRoles: false },
      crds: { create: false },
    });
    assert.deepEqual(
      rolesOf(objects).map(({ kind, metadata, rules }) => [kind, metadata.namespace, rules]),
      [
        ['Role', 'shop', rulesOf(CLUSTER_PERMISSIONS)],
        ['Role', 'stage', rulesOf(CLUSTER_PERMISSIONS)],
        ['Role', 'there', leaseRules('here-paxoskv-operator')],
      ],
    );
    assert.deepEqual(
      objects.filter(({ metadata }) => metadata.namespace === undefined),
      [],
    );
  });

  it('tells the operator where the documentation is read, if anybody said so', () => {
    const argument = '--documentation=https://example.com/docs';
    const told = rendered('paxoskv-operator', { documentation: 'https://example.com/docs' });
    assert.ok(JSON.stringify(told).includes(argument));
    assert.ok(!JSON.stringify(rendered('paxoskv-operator')).includes('--documentation'));
  });

  it('keeps the definition when the release goes, unless told otherwise', () => {
    const policy = 'helm.sh/resource-policy';
    assert.equal(onDefinition(policy, {}), 'keep');
    assert.equal(onDefinition(policy, { crds: { keep: false } }), undefined);
  });

  it('has Argo CD apply the definition as a server does, and keep it, unless told otherwise', () => {
    const options = 'argocd.argoproj.io/sync-options';
    assert.equal(onDefinition(options, {}), 'Prune=false,ServerSideApply=true');
    assert.equal(onDefinition(options, { crds: { keep: false } }), 'ServerSideApply=true');
    const own = { [options]: 'Replace=true' };
    assert.equal(onDefinition(options, { commonAnnotations: own }), 'Replace=true');
  });

  it('makes every object that is off by default', () => {
    const kinds = rendered('paxoskv-operator', {
      metrics: { serviceMonitor: { enabled: true } },
      podDisruptionBudget: { enabled: true },
    }).map(({ kind }) => kind);
    assert.ok(kinds.includes('ServiceMonitor') && kinds.includes('PodDisruptionBudget'));
  });

  it('brings the dashboards to where a sidecar of Grafana looks, when asked to', () => {
    assert.deepEqual(dashboardsOf({}), []);
    const found = dashboardsOf({
      dashboards: { enabled: true, namespace: 'grafana', label: 'dash', annotations: { folder: 'PaxosKV' } },
    });
    assert.deepEqual(
      found.map(({ metadata }) => metadata.name),
      ['cluster', 'fleet', 'operator'].map((name) => `here-paxoskv-operator-dashboard-${name}`),
    );
    for (const { metadata, ...fields } of found) {
      assert.equal(metadata.namespace, 'grafana');
      assert.equal(metadata.labels?.['dash'], '1');
      assert.equal(metadata.annotations?.['folder'], 'PaxosKV');
      const [[name, text] = ['', '']] = Object.entries(fields['data'] as Record<string, string>);
      assert.deepEqual(JSON.parse(text), JSON.parse(read(`charts/paxoskv-operator/dashboards/${name}`)));
    }
  });

  it('makes the alerts as they are, with the link, the labels and the place that are asked for', () => {
    const made = rendered('paxoskv-operator', {
      prometheusRule: {
        enabled: true,
        namespace: 'monitoring',
        labels: { release: 'prometheus' },
        alertLabels: { team: 'storage', severity: 'none' },
        runbookUrl: 'https://example.com/runbooks/',
      },
    }).find(({ kind }) => kind === 'PrometheusRule');
    assert.equal(made?.metadata.namespace, 'monitoring');
    assert.equal(made.metadata.labels?.['release'], 'prometheus');
    const groups = ruleGroups().map(({ name, rules }) => ({
      name,
      rules: rules.map((rule) =>
        rule.alert === undefined
          ? rule
          : {
              ...rule,
              // The rule keeps its own severity.
              labels: { team: 'storage', ...rule.labels },
              annotations: {
                ...rule.annotations,
                runbook: `kubectl --namespace monitoring get configmap here-paxoskv-operator-runbooks --output jsonpath='{.data.${rule.alert}}'`,
                runbook_url: `https://example.com/runbooks/${rule.alert}.md`,
              },
            },
      ),
    }));
    assert.deepEqual(made['spec'], { groups });
  });

  for (const { what, spec } of [...ACCEPTED_SPECS, { what: 'everything at once', spec: FULL_SPEC }]) {
    it(`makes of values with ${what} the cluster that the same spec makes`, () => {
      const cluster = rendered('paxoskv-cluster', spec).find(({ kind }) => kind === 'PaxosCluster');
      assert.deepEqual(parsedSpec(cluster?.['spec']), parsedSpec(spec));
    });
  }

  it('lets the memory request follow the limit, and adds no limit to a request', () => {
    for (const [resources, expected] of [
      [{ limits: { memory: '8Gi' } }, { requests: { cpu: '100m' }, limits: { memory: '8Gi' } }],
      [{ requests: { memory: '2Gi' } }, { requests: { cpu: '100m', memory: '2Gi' } }],
      [{ requests: { cpu: '1' } }, { requests: { cpu: '1' }, limits: { memory: '1Gi' } }],
    ]) {
      const cluster = rendered('paxoskv-cluster', { resources }).find(({ kind }) => kind === 'PaxosCluster');
      assert.deepEqual((cluster?.['spec'] as { resources?: object } | undefined)?.resources, expected);
    }
  });

  it('tests a cluster through its gateways if applications use them', () => {
    assert.match(podOf({}), /"here-gateway\./);
    for (const values of [
      { gateway: { enabled: false } },
      { gateway: { bind: false } },
      { tls: { secretName: 'bought' } },
    ])
      assert.doesNotMatch(podOf(values), /here-gateway/);
  });

  it('tests a cluster with the password and the certificates that it has', () => {
    assert.match(podOf({}), /"secretKeyRef":{"name":"here-auth"/);
    assert.match(podOf({ auth: { secretName: 'given' } }), /"secretKeyRef":{"name":"given"/);
    assert.doesNotMatch(podOf({ auth: { enabled: false } }), /secretKeyRef|"volumes"/);
    assert.match(podOf({ tls: { secretName: 'bought' } }), /"secretName":"bought"/);
    assert.match(podOf({ tls: { managed: true } }), /"secretName":"here-tls-server"/);
    const certManager = { issuerRef: { name: 'house' } };
    assert.match(podOf({ tls: { certManager } }), /"secretName":"here-tls"/);
  });
});

/** The pod that `helm test` starts. */
function podOf(values: object): string {
  const pod = rendered('paxoskv-cluster', values).find(({ kind }) => kind === 'Pod');
  return JSON.stringify(pod?.['spec']);
}

/** The spec with all defaults filled in. */
function parsedSpec(spec: unknown): unknown {
  const metadata = { name: 'here', namespace: 'there', uid: 'u', resourceVersion: '1' };
  const parsed = parsePaxosCluster({ metadata, spec });
  assert.equal(parsed.kind, 'parsed');
  return parsed.cluster.spec;
}

test('what runs as the command of a container holds nothing that Kubernetes expands', () => {
  assert.doesNotMatch(read('charts/paxoskv-cluster/files/client.mjs'), /\$\$|\$\(/);
  assert.doesNotMatch(read('charts/paxoskv-operator/templates/tests/ready.yaml'), /\$\$|\$\(/);
});

test('no rule of any Role holds a star', () => {
  const files = [
    'charts/paxoskv-operator/templates/_permissions.tpl',
    'charts/paxoskv-operator/templates/user-roles.yaml',
  ];
  for (const file of files)
    assert.doesNotMatch(read(file), /^\s*(?:-\s)?(?:apiGroups|resources|verbs):.*\*/m);
});
