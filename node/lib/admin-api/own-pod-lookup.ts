/**
 * Lets a program in a pod resolve that pod's own name without DNS, whose caches may deny the name or return
 * an old address for 30 s after a restart. The hosts file has the name, but only with the cluster's domain.
 */
import { lookup } from 'node:dns';
import { readFile } from 'node:fs';
import type { LookupFunction } from 'node:net';

export const lookupWithOwnPod: LookupFunction = (host, options, callback) => {
  if (!host.endsWith('.svc')) return lookup(host, options, callback);
  readFile('/etc/hosts', 'utf8', (error, text) => {
    // Without a readable hosts file, the name goes to DNS as usual.
    const names = error === null ? text.replaceAll(/#.*/g, '').split(/\s+/) : [];
    lookup(names.find((name) => name.startsWith(`${host}.`)) ?? host, options, callback);
  });
};
