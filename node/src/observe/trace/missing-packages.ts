/** OpenTelemetry would make up most of an installation's size, so it is an optional dependency. */
import { readFileSync } from 'node:fs';
import { PACKAGE_MANIFEST } from '../../../lib/installed-files.ts';

/** Explains why the tracing code failed to load. Returns undefined if the cause is not a missing package. */
export function missingPackagesText(error: unknown): string | undefined {
  if ((error as NodeJS.ErrnoException).code !== 'ERR_MODULE_NOT_FOUND') return undefined;
  const manifest = readFileSync(PACKAGE_MANIFEST, 'utf8');
  const { peerDependencies } = JSON.parse(manifest) as { peerDependencies: Record<string, string> };
  const packages = Object.entries(peerDependencies).map(([name, range]) => `'${name}@${range}'`);
  return (
    'Traces are turned on by --traces-endpoint or OTEL_EXPORTER_OTLP_*, but OpenTelemetry is not installed. ' +
    `Install it where PaxosKV is, with --global if PaxosKV is global: npm install ${packages.join(' ')}`
  );
}
