/**
 * A fake replica for the supervisor's tests. It has the same options and status page, but no consensus: the
 * first peer in the list is always the leader. If its directory has a file named `fate`, it exits immediately
 * with the code in that file.
 */
import { existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import path from 'node:path';
import { EMPTY_FIGURES } from '../../lib/admin-api/testing/empty-figures.ts';
import { optionsOrExit } from '../../lib/cli/command-line.ts';
import { parseOptions } from '../../src/process/options/options.ts';
import { replicaText } from '../../src/paxos/ballot.ts';

const options = optionsOrExit(() => parseOptions(process.argv.slice(2), process));
const fate = path.join(options.directory, 'fate');
if (existsSync(fate)) {
  console.error('my fate is sealed');
  process.exit(Number(readFileSync(fate, 'utf8')));
}

const { host, peerPort, adminPort } = options.addresses;
const id = replicaText(peerPort);
const leader = replicaText(options.peers[0]?.peerPort ?? 0);
const status = {
  ...EMPTY_FIGURES,
  release: '0.6.0',
  version: 7,
  supports: 7,
  id,
  cluster: 'c'.repeat(32),
  role: id === leader ? 'leader' : 'follower',
  leader,
  ballot: `1.${leader}`,
  promised: `1.${leader}`,
  chosen: 0,
  applied: 0,
  durable: 0,
  revision: 0,
  keys: 0,
  digest: { slot: 0, value: '' },
  ready: true,
  unreadyReasons: [],
  uptimeMs: 0,
  members: [],
  removed: [],
  changeUnderWay: null,
};
createServer((_, response) => response.end(JSON.stringify(status))).listen(adminPort, host);

if (options.exitWithParent) process.stdin.on('end', () => process.exit(0)).resume();
process.on('SIGTERM', () => {
  console.log('goodbye');
  process.exit(0);
});
