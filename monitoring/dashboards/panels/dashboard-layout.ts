/** The layout of a dashboard: variables, then rows of panels, each with a title. */
import type { Builder } from '@grafana/grafana-foundation-sdk/cog';
import {
  type AnnotationQueryBuilder,
  type Dashboard,
  DashboardBuilder,
  DashboardCursorSync,
  DashboardLinkBuilder,
  DashboardLinkType,
  type Panel,
  RowBuilder,
} from '@grafana/grafana-foundation-sdk/dashboard';
import type { Variable } from './variables.ts';

export interface PanelRow {
  readonly title: string;
  readonly panels: readonly Builder<Panel>[];
  /** Grafana runs the queries of a collapsed row only when someone opens it. */
  readonly isCollapsed?: boolean;
}

export interface DashboardLayout {
  /** Part of the dashboard's URL in Grafana: never change it. */
  readonly uid: string;
  readonly title: string;
  readonly description: string;
  readonly variables: readonly Variable[];
  readonly rows: readonly PanelRow[];
  readonly annotations?: readonly AnnotationQueryBuilder[];
}

/** The links between the dashboards select them by this tag. */
const TAG = 'paxoskv';
/** Long enough to show what preceded an incident. */
const TIME = { from: 'now-1h', to: 'now' };
const REFRESH = '30s';

export function buildDashboard({
  uid,
  title,
  description,
  variables,
  rows,
  annotations = [],
}: DashboardLayout): Dashboard {
  const builder = new DashboardBuilder(title)
    .uid(uid)
    .description(description)
    .tags([TAG])
    .time(TIME)
    .refresh(REFRESH)
    .timezone('browser')
    .tooltip(DashboardCursorSync.Crosshair)
    .variables([...variables])
    .annotations([...annotations])
    .link(
      new DashboardLinkBuilder('PaxosKV')
        .type(DashboardLinkType.Dashboards)
        .tags([TAG])
        .keepTime(true)
        .icon('external link'),
    );
  let id = 0;
  for (const row of rows) {
    id += 1;
    const heading = new RowBuilder(row.title).id(id);
    const panels = row.panels.map((panel) => {
      id += 1;
      const numbered = { ...panel.build(), id };
      return { build: () => numbered };
    });
    // The panels of a collapsed row are inside it, and those of an open row follow it.
    if (row.isCollapsed === true) for (const panel of panels) heading.withPanel(panel);
    builder.withRow(heading);
    if (row.isCollapsed !== true) for (const panel of panels) builder.withPanel(panel);
  }
  const dashboard = builder.build();
  // The builder would put the links into a menu; they belong at the top, to get from the fleet to a cluster.
  for (const link of dashboard.links ?? []) delete link.placement;
  return dashboard;
}
