/**
 * The `report` command writes an archive for a bug report. Reports are usually made when something is broken,
 * so items that cannot be read are listed in the archive instead of failing the command.
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { EXIT } from '../../../node/lib/cli/exit-code.ts';
import { CommandFailure } from '../../../node/lib/cli/failure.ts';
import { openOutputFile, checkOutputFile, printSummary } from '../../../node/lib/cli/output-file.ts';
import { bytesText } from '../../../node/lib/cli/output.ts';
import { readCluster } from '../cluster.ts';
import { CLUSTER_NAME, type Command } from '../command.ts';
import { Report } from '../report-content.ts';
import { noteSingleShard } from '../sharding/shards.ts';

export const REPORT: Command = {
  name: 'report',
  operands: [CLUSTER_NAME],
  summary: 'Write an archive for a bug report, without secrets or data',
  notes:
    "The archive contains the cluster's objects and events, the status and metrics of each replica, and the logs of its pods and of the operator. The names, labels and addresses of pods and nodes are not redacted.",
  examples: ['demo', 'demo --file report.tar.gz'],
  options: [
    { name: 'file', value: 'FILE', help: 'write to this new file (default: report-NAME-TIME.tar.gz)' },
  ],
  async run(invocation) {
    const { kubectl, name, line, output } = invocation;
    const folder = `report-${name}-${new Date().toISOString().replaceAll(/[-:]|\.\d+/g, '')}`;
    const file = line.text('file') ?? `${folder}.tar.gz`;
    checkOutputFile(file);
    const cluster = await readCluster(kubectl, name);
    noteSingleShard(invocation, cluster);
    const { files, missing } = await new Report(kubectl, cluster).collect();
    const archive = pack(folder, files);
    const target = await openOutputFile(file);
    await target.write(archive);
    await target.finish();
    for (const each of missing) output.note(`could not read ${each}`);
    printSummary(
      output,
      file,
      { file, files: [...files.keys()], missing },
      `${file}: ${files.size} files, ${bytesText(archive.length)}`,
    );
    return EXIT.ok;
  },
};

function pack(folder: string, files: ReadonlyMap<string, string>): Buffer {
  const cwd = mkdtempSync(path.join(tmpdir(), 'paxoskv-report-'));
  try {
    for (const [name, text] of files) {
      const file = path.join(cwd, folder, name);
      mkdirSync(path.dirname(file), { recursive: true });
      writeFileSync(file, text);
    }
    const { status, stdout, stderr, error } = spawnSync('tar', ['-czf', '-', folder], {
      cwd,
      maxBuffer: Infinity,
    });
    if (status !== 0)
      throw new CommandFailure(
        EXIT.no,
        `tar could not pack the report: ${error?.message ?? stderr.toString()}`,
      );
    return stdout;
  } finally {
    rmSync(cwd, { recursive: true });
  }
}
