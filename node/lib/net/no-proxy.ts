/** Reads `NO_PROXY`. Node.js lacks the address blocks, such as 10.96.0.0/12, that these lists usually have. */
import { BlockList, isIP } from 'node:net';

/**
 * Commas or spaces separate the entries. Each is `*`, an address block, an address, or a domain with its
 * subdomains. The last two may have a port. A leading `.` or `*.` makes no difference.
 */
export function bypassesProxy(url: URL, list: string): boolean {
  return (list.toLowerCase().match(/[^\s,]+/g) ?? []).some((entry) => covers(entry, url));
}

function covers(entry: string, url: URL): boolean {
  if (entry === '*') return true;
  const host = url.hostname.replaceAll(/[[\]]/g, '');
  const [, network = entry, bits] = /^(.+)\/(\d+)$/.exec(entry) ?? [];
  if (isIP(network) !== 0) return isInBlock(host, network, bits);
  const port = url.port || (url.protocol === 'https:' ? '443' : '80');
  const domain = entry.replace(/^\*?\./, '');
  const names = [url.hostname, `${url.hostname}:${port}`];
  return names.some((name) => name === domain || (isIP(host) === 0 && name.endsWith(`.${domain}`)));
}

/** Without `bits`, the block is a single address. */
function isInBlock(host: string, network: string, bits: string | undefined): boolean {
  const version = isIP(network);
  const bitsMax = version === 4 ? 32 : 128;
  const prefix = Number(bits ?? bitsMax);
  if (isIP(host) !== version || prefix > bitsMax) return false;
  const family = version === 4 ? 'ipv4' : 'ipv6';
  const block = new BlockList();
  block.addSubnet(network, prefix, family);
  return block.check(host, family);
}
