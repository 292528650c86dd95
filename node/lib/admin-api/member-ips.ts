/**
 * The admin port lists the IP addresses of the members in a response header. A client that keeps talking to a
 * cluster thus finds a restarted replica while DNS still returns its previous address. Pure.
 */
import { isIP } from 'node:net';

export const MEMBER_IPS_HEADER = 'paxoskv-member-ips';

/** With the longest names, this many still fit in the 8 KiB that proxies commonly allow for headers. */
const MEMBERS_MAX = 16;
/** By then, the caches of DNS have expired, and the address may belong to another server. */
const LIFETIME_MS = 30_000;

export function encodeMemberIps(members: readonly (readonly [host: string, ip: string])[]): string {
  return new URLSearchParams(Object.fromEntries(members.slice(0, MEMBERS_MAX))).toString();
}

interface Server {
  readonly host: string;
  readonly secret?: string | undefined;
}

export class MemberIps {
  readonly #known = new Map<string, { readonly ip: string; readonly untilMs: number }>();

  /**
   * A server that is not in its own list is behind NAT or a proxy, or has inherited the address of a member.
   * Its addresses mean nothing here.
   */
  learn(server: Server, remoteIp: string, header: string, nowMs: number): void {
    const members = new URLSearchParams(header.toLowerCase());
    if (members.get(server.host.toLowerCase()) !== remoteIp) {
      this.forget(server, remoteIp);
      return;
    }
    for (const [key, { untilMs }] of this.#known) if (nowMs >= untilMs) this.#known.delete(key);
    for (const [host, ip] of members) {
      if (isIP(host) === 0 && isIP(ip) !== 0)
        this.#known.set(keyOf({ host, secret: server.secret }), { ip, untilMs: nowMs + LIFETIME_MS });
    }
  }

  find(server: Server, nowMs: number): string | undefined {
    const known = this.#known.get(keyOf(server));
    return known !== undefined && nowMs < known.untilMs ? known.ip : undefined;
  }

  /** Keeps a newer address, which may have been learned while the request to `ip` was failing. */
  forget(server: Server, ip: string): void {
    if (this.#known.get(keyOf(server))?.ip === ip) this.#known.delete(keyOf(server));
  }
}

/** A server must not redirect requests with a secret that it has not been given. */
function keyOf({ host, secret = '' }: Server): string {
  return `${host.toLowerCase()} ${secret}`;
}
