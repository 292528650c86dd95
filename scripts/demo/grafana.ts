/** The demo's Grafana, with the chart's dashboards and without a login. */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { PRESENT } from '../../test/e2e/testing/operator.ts';
import { PROMETHEUS_PORT, SCRAPE_INTERVAL } from './prometheus.ts';
import type { Workload } from './workload.ts';

export const GRAFANA_PORT = 3000;
const PROVISIONING = '/etc/grafana/provisioning';
const SETTINGS = {
  GF_AUTH_ANONYMOUS_ENABLED: 'true',
  GF_AUTH_DISABLE_LOGIN_FORM: 'true',
  GF_AUTH_BASIC_ENABLED: 'false',
  GF_ANALYTICS_REPORTING_ENABLED: 'false',
};

export function grafana(): Workload {
  const folder = path.join(PRESENT.chart, 'dashboards');
  const dashboards = readdirSync(folder).map(
    (file) => [`paxoskv/${file}`, readFileSync(path.join(folder, file), 'utf8')] as const,
  );
  return {
    name: 'grafana',
    container: {
      image: 'grafana/grafana:12.1.1',
      env: Object.entries(SETTINGS).map(([name, value]) => ({ name, value })),
      readinessProbe: { httpGet: { path: '/api/health', port: GRAFANA_PORT }, periodSeconds: 2 },
    },
    folder: PROVISIONING,
    files: {
      'datasources/prometheus.yaml': JSON.stringify({
        apiVersion: 1,
        datasources: [
          {
            name: 'Prometheus',
            type: 'prometheus',
            access: 'proxy',
            url: `http://prometheus:${PROMETHEUS_PORT}`,
            isDefault: true,
            jsonData: { timeInterval: SCRAPE_INTERVAL },
          },
        ],
      }),
      'dashboards/paxoskv.yaml': JSON.stringify({
        apiVersion: 1,
        providers: [{ name: 'PaxosKV', type: 'file', options: { path: `${PROVISIONING}/paxoskv` } }],
      }),
      ...Object.fromEntries(dashboards),
    },
  };
}
