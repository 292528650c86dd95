/** The metrics of connections without TLS. They exist only with `--tls-allow-plaintext`. */
import { Counter, Gauge, type Registry } from 'prom-client';

interface Connection {
  readonly port: string;
}

export interface PlaintextSource {
  readonly open: Iterable<Connection>;
  onOpened(listener: (connection: Connection) => void): void;
}

export function registerPlaintextMetrics(
  registry: Registry,
  ports: readonly string[],
  connections: PlaintextSource,
): void {
  const open: Gauge<'port'> = new Gauge({
    name: 'paxoskv_plaintext_connections',
    help: 'Open connections without TLS; only with --tls-allow-plaintext',
    labelNames: ['port'],
    registers: [registry],
    collect: () => {
      for (const port of ports) open.set({ port }, 0);
      for (const { port } of connections.open) open.inc({ port });
    },
  });
  const opened = new Counter({
    name: 'paxoskv_plaintext_connections_opened_total',
    help: 'Connections that were opened without TLS; only with --tls-allow-plaintext',
    labelNames: ['port'],
    registers: [registry],
  });
  for (const port of ports) opened.inc({ port }, 0);
  connections.onOpened(({ port }) => opened.inc({ port }));
}
