/** The files that `.ci/package` writes for a release link to the site of the manual. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { after, test } from 'node:test';
import { ALERTS } from '../../monitoring/alerts/rules.ts';
import { PAXOSKV_VERSION } from '../../node/lib/release.ts';
import { helm, helmMissing, objectsIn } from '../testing/helm.ts';

const SITE = 'https://example.com/paxoskv';
const folder = mkdtempSync(path.join(tmpdir(), 'paxoskv-release-'));
after(() => rmSync(folder, { recursive: true }));

function packageFor(site: string): SpawnSyncReturns<string> {
  const script = path.join(import.meta.dirname, '../../.ci/package');
  return spawnSync(script, [`v${PAXOSKV_VERSION}`, 'example.com/images', folder, site], { encoding: 'utf8' });
}

test(
  'the chart, the manifest, the rules and the manual of a release link to the site',
  { skip: helmMissing() },
  () => {
    const { status, stderr } = packageFor(`${SITE}/`);
    assert.equal(status, 0, stderr);
    const read = (file: string): string => readFileSync(path.join(folder, file), 'utf8');
    const chart = path.join(folder, `paxoskv-operator-${PAXOSKV_VERSION}.tgz`);
    const fromChart = helm(['template', chart, '--set', 'prometheusRule.enabled=true']).stdout;
    for (const manifests of [fromChart, read('operator.yaml')]) {
      const operator = objectsIn(manifests).find(({ kind }) => kind === 'Deployment');
      assert.ok(JSON.stringify(operator).includes(`"--documentation=${SITE}"`));
    }
    assert.match(read('crd.yaml'), /default: example\.com\/images\/node:/);
    for (const rules of [fromChart, read('prometheus-rules.yaml')])
      for (const { name } of ALERTS)
        assert.ok(rules.includes(`runbook_url: ${SITE}/runbooks/${name}.md\n`), name);
    assert.ok(helm(['show', 'readme', chart]).stdout.includes(`](${SITE}/operate/monitoring.md`));
    const pages = execFileSync('tar', ['-xzOf', `paxoskv-${PAXOSKV_VERSION}.tgz`, '--wildcards', '*.md'], {
      cwd: folder,
      encoding: 'utf8',
      maxBuffer: Infinity,
    });
    const beginnings = [...pages.matchAll(/]\(([^)\s]*)internals\//g)].map(([, beginning]) => beginning);
    assert.deepEqual(new Set(beginnings), new Set([`${SITE}/`]));
  },
);

test('an empty or malformed URL of the site is refused', () => {
  for (const site of ['', 'example.com', 'https://example.com/#manual']) {
    const { status, stderr } = packageFor(site);
    assert.equal(status, 2);
    assert.match(stderr, /SITE-URL must be a URL/);
  }
});
