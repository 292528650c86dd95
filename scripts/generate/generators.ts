/** Everything that `npm run generate` generates. */
import type { Draft, GeneratedFile } from './draft.ts';
import type { Options } from './options.ts';

interface FileGenerator {
  /** Completes the sentence "Cannot generate ...". */
  readonly name: string;
  readonly generate: (draft: Draft, options: Options) => Promise<readonly GeneratedFile[]>;
}

/**
 * A generator comes after those whose output it reads. Each is imported only when its turn comes, because the
 * first one changes the release number in source files that the others import.
 */
export const GENERATORS: readonly FileGenerator[] = [
  {
    name: 'the release number',
    generate: async (draft) => (await import('./release-number.ts')).renumberedFiles(draft),
  },
  {
    name: 'the routes of the gateway',
    generate: async () => [(await import('./gateway-routes.ts')).routeTableFile()],
  },
  {
    name: 'the command tables',
    generate: async (draft) => (await import('./command-tables.ts')).commandTables(draft),
  },
  {
    name: 'the paxosctl reference',
    generate: async (draft) => [(await import('./paxosctl-page.ts')).paxosctlPage(draft)],
  },
  {
    name: 'the options of the gateway',
    generate: async (draft) => [(await import('./gateway-page.ts')).gatewayPage(draft)],
  },
  {
    name: 'the tables of limits',
    generate: async (draft) => [(await import('./limits-page.ts')).limitsPage(draft)],
  },
  {
    name: 'the metrics reference',
    generate: async (draft) => [(await import('./metrics-page.ts')).metricsPage(draft)],
  },
  {
    name: 'the PaxosCluster reference',
    generate: async () => [(await import('./paxos-cluster-page.ts')).paxosClusterPage()],
  },
  {
    name: 'the OpenAPI document',
    generate: async () => [(await import('./openapi/yaml-file.ts')).openApiFile()],
  },
  {
    name: 'the benchmark tables',
    generate: async (draft) => (await import('./benchmark-pages.ts')).benchmarkDocuments(draft),
  },
  {
    name: 'the CRD, charts, dashboards and alerts',
    generate: async (draft) => (await import('./manifest-files.ts')).manifestFiles(draft),
  },
  {
    name: 'manifests/operator.yaml',
    generate: async (draft, { withoutHelm }) => {
      const { checkChartDigest, installManifest } = await import('./install-manifest.ts');
      if (!withoutHelm) return [installManifest(draft)];
      checkChartDigest(draft);
      return [];
    },
  },
];
