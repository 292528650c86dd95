/** A dashboard in Grafana, in a real browser. The selectors are those of `@grafana/e2e-selectors`. */
import assert from 'node:assert/strict';
import { mkdirSync } from 'node:fs';
import path from 'node:path';
import type { Browser } from 'puppeteer-core';
import { until } from '../../e2e/testing/waiting.ts';
import { DESKTOP, OpenPage } from '../../monitoring/browser/browser.ts';

const PICTURES = path.join(import.meta.dirname, '../../../.check/dashboards');
/** Grafana loads only the panels that are in view. */
const TALL = { ...DESKTOP, height: 12_000 };
/** Covers several scrapes, and several refreshes of the dashboard. */
const SHOWN_MS = 180_000;

const byTestId = (id: string): string => `[data-testid=${JSON.stringify(`data-testid ${id}`)}]`;
const FAILED_PANELS = `[data-testid^="data-testid Panel header"]:has(${byTestId('Panel status error')})`;

/** A panel or a row, as in the file of a dashboard. */
export interface Panel {
  readonly type: string;
  readonly title: string;
  readonly collapsed?: boolean;
  readonly panels?: readonly Panel[];
}

/** Saves a picture of the dashboard at the end, also after a failure. */
export async function withDashboard(
  browser: Browser,
  url: string,
  picture: string,
  body: (dashboard: OpenPage) => Promise<void>,
): Promise<void> {
  const dashboard = await OpenPage.open(browser, url);
  try {
    await body(dashboard);
  } finally {
    mkdirSync(PICTURES, { recursive: true });
    await dashboard.page.screenshot({ path: `${PICTURES}/${picture}.png` });
    await dashboard.page.close();
  }
}

export async function panelShows(dashboard: OpenPage, title: string, expected: RegExp): Promise<void> {
  await until(`the panel "${title}" shows ${expected}`, SHOWN_MS, async () => {
    const text = await dashboard.text(byTestId(`Panel header ${title}`));
    return expected.test(text) ? { done: true } : { yet: `it shows ${JSON.stringify(text)}` };
  });
}

/** Opens all rows, and checks that each panel appears without an error. */
export async function allPanelsLoad(dashboard: OpenPage, panels: readonly Panel[]): Promise<void> {
  await dashboard.look(TALL);
  // Opening a row moves those below it, so the last is opened first.
  for (const { title } of panels.filter(({ collapsed }) => collapsed === true).toReversed())
    await dashboard.page.locator(byTestId(`dashboard-row-title-${title}`)).click();
  for (const { title } of panels.flatMap((panel) => (panel.type === 'row' ? (panel.panels ?? []) : [panel])))
    await panelShows(dashboard, title, /\S/);
  await dashboard.page.waitForNetworkIdle({ timeout: SHOWN_MS });
  assert.deepEqual(await dashboard.texts(FAILED_PANELS), [], 'no panel reports an error');
}
