/**
 * `npm run manifests`: copies the release number from `package.json` to the files that repeat it, and
 * generates the files below `manifests/` and `charts/`. A test fails when one of them is stale.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { filesToRenumber, releaseNumber } from './release-number.ts';

const root = path.join(import.meta.dirname, '..');

function write(file: string, text: string): void {
  const name = path.join(root, file);
  mkdirSync(path.dirname(name), { recursive: true });
  writeFileSync(name, text);
  console.log(`${file}: ${text.length} bytes`);
}

for (const file of filesToRenumber(releaseNumber())) write(file.path, file.text);
// The generators import the release number from the sources, so they are loaded after it is written.
const { manifestFiles } = await import('./manifest-files.ts');
const { INSTALL_MANIFEST, installManifest } = await import('./install-manifest.ts');
for (const file of manifestFiles()) write(file.path, file.text);
// This renders the chart, so it must come after the chart's generated files are written.
const install = installManifest();
if (install === undefined)
  console.error(`${INSTALL_MANIFEST} was not regenerated, because helm is not installed`);
else write(INSTALL_MANIFEST, install);
