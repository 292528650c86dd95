/** Adds the IP addresses of the members to responses. See `lib/admin-api/member-ips.ts`. */
import type { RequestHandler } from 'express';
import { encodeMemberIps, MEMBER_IPS_HEADER } from '../../../lib/admin-api/member-ips.ts';
import type { ReplicaApi } from '../../replica/replica-api.ts';

export function addMemberIps(replica: Pick<ReplicaApi, 'status'>): RequestHandler {
  return (_request, response, next) => {
    const writeHead = response.writeHead.bind(response);
    // A long poll must report the addresses as they are at its end.
    response.writeHead = ((...args: Parameters<typeof writeHead>) => {
      const known = replica
        .status()
        .members.flatMap(({ addresses, ip }) => (ip === undefined ? [] : [[addresses.host, ip] as const]));
      if (known.length > 0) response.setHeader(MEMBER_IPS_HEADER, encodeMemberIps(known));
      return writeHead(...args);
    }) as typeof writeHead;
    next();
  };
}
