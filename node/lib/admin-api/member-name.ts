/** How messages for people refer to a member. */
import { hostAndPort } from '../addresses.ts';
import type { MemberAddresses } from './replica-status.ts';

type AdminAddress = Pick<MemberAddresses, 'host' | 'adminPort'>;

export function adminAddressText({ host, adminPort }: AdminAddress): string {
  return hostAndPort(host, adminPort);
}

/**
 * Returns the first label of the host name. An IP address keeps its port, which alone tells the replicas of
 * one machine apart.
 */
export function memberName(addresses: AdminAddress): string {
  const { host } = addresses;
  const isAddress = host.includes(':') || /^[\d.]+$/.test(host) || host === 'localhost';
  return isAddress ? adminAddressText(addresses) : (host.split('.')[0] ?? host);
}
