/**
 * Runs in a pod that the NetworkPolicies admit as a monitor. It answers `/HOST:PORT` with the metrics of that
 * address.
 */
import { createServer } from 'node:http';

/** A removed pod does not respond. */
const TIMEOUT_MS = 2_000;

async function scrape(address: string): Promise<string> {
  const answer = await fetch(`http://${address}/metrics`, { signal: AbortSignal.timeout(TIMEOUT_MS) });
  if (!answer.ok) throw new Error(`${address} answered with status ${answer.status}.`);
  return await answer.text();
}

createServer(({ url = '/' }, response) => {
  if (url === '/') {
    response.end();
    return;
  }
  scrape(url.slice(1)).then(
    (metrics) => response.setHeader('content-type', 'text/plain; version=0.0.4').end(metrics),
    (error: unknown) => response.writeHead(502).end(String(error)),
  );
}).listen(Number(process.env['SCRAPER_PORT']));
