/**
 * Runs every `paxosctl` command with each of its options, in a temporary directory, against a single-replica
 * cluster. Records the exit codes and JSON fields.
 */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import type { RealCluster } from '../../testing/real-cluster.ts';
import { fieldsOf } from './http-program.ts';
import { requests } from './redis-program.ts';

export interface PaxosctlAnswer {
  readonly code: number | null;
  /** Undefined if the command prints no JSON. */
  readonly fields?: readonly string[];
}

/** Empty startup orders. */
const ORDERS = { removedReplicas: [], retiredClusters: [] };
const PREPARE =
  '--dir prepared/data --orders orders.json --pod demo-0 --address {pod} --listen-host 127.0.0.1';
const DIRECTORY = '--dir replica-0';
const NEW_ADDRESS = '127.0.0.1:7400,redis=6400,cluster=5400,http=8400,admin=9400';

/** `restore` and `recover` need a replica that has stopped. */
export const PAXOSCTL_PROGRAM: readonly string[] = requests(`
  status | put a 1 | put a 2 --ttl 1000s | put a 3 --if-revision 0 | put b 1 --if-revision 0 | get a | get none
  del b --if-revision 1 | del b | del b | watch a --from 1 --limit 1 --prev | watch --prefix a --from 1 --limit 1
  load --for 200ms --clients 2 --door resp --reads 50 --keys 2 --value-bytes 8
  load --for 200ms --door http --keep | log-level | log-level info --replica <id> | snapshot
  snapshot --replica <id> | backup saved --replica <id> | backup saved | verify --wait 5s | verify ${DIRECTORY}
  diff --from 1 --limit 2 --all | diff ${DIRECTORY} ${DIRECTORY} --from 2 | log
  log log-000000000001 --replica <id> | log ${DIRECTORY} --from 1 --limit 3 --kind entry,commands | transfer
  transfer 000000000001 | member add 000000000001 127.0.0.1:7400 --promote --wait 100ms
  member promote 000000000002 --wait 100ms | member remove 000000000002
  bootstrap --cluster 00000000000000000000000000000001 | completion bash | completion zsh
  restore saved --dir restored --address ${NEW_ADDRESS}
  recover ${DIRECTORY} --into recovered --address ${NEW_ADDRESS} | prepare ${PREPARE}
  status --endpoints 127.0.0.1:1 --timeout 1s | nonsense | status --nonsense | --help
  list | list a --limit 1 | export exported | import exported | del --prefix none | archive list --from restored
  put d 1 --db 2 | get d --db 2 | config set db2-maxmemory 1mb --force | config get db2-* | config unset db2-maxmemory
  member trust 000000000002 --yes | export exported.rdb --format rdb | shards status | shards abort | promote
  shards check --since 60m | export older.rdb --format rdb --target valkey-9.0
  restore saved --dir unused --address ${NEW_ADDRESS} --dry-run | upgrade finish | archive events --from restored
`);

/** `run` receives the arguments, including the option for JSON output. */
export async function runPaxosctlProgram(
  cluster: RealCluster,
  run: (args: readonly string[]) => Promise<{ readonly code: number | null; readonly out: string }>,
): Promise<Record<string, PaxosctlAnswer>> {
  const id = (await cluster.status(0))?.id ?? '';
  writeFileSync(path.join(cluster.directory, 'orders.json'), JSON.stringify(ORDERS));
  const answers: Record<string, PaxosctlAnswer> = {};
  for (const [index, line] of PAXOSCTL_PROGRAM.entries()) {
    const args = line.replace('<id>', id).split(' ');
    const { code, out } = await run([...args, '--output', 'json']);
    answers[`${index} ${line}`] = /^\s*[[{]/.test(out)
      ? { code, fields: fieldsOf(firstJson(out)) }
      : { code };
  }
  return answers;
}

/** Some commands print one JSON document, and others one line for each item. */
function firstJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return JSON.parse(text.split('\n')[0] ?? '');
  }
}
