/** The job queues whose rate is measured. Their programs are kept with the tests of real programs. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { isInstalled, runTool } from './processes.ts';
import { packageVersion, programVersion } from './versions.ts';

export const QUEUES = ['bullmq', 'sidekiq'] as const;
export type Queue = (typeof QUEUES)[number];

interface QueueProgram {
  /** Installs the queue's library, or throws if it is missing and cannot be installed. */
  prepare(progress: (text: string) => void): Promise<void>;
  version(): Promise<string | undefined>;
  /** Adds and completes jobs. The last line of the output is the number of seconds that this took. */
  run(args: readonly [port: string, jobs: string]): Promise<string>;
}

const NODE_PROGRAMS = path.join(import.meta.dirname, '../test/programs/node');
const RUBY_PROGRAMS = path.join(import.meta.dirname, '../test/programs/ruby');

export const QUEUE_PROGRAMS: Readonly<Record<Queue, QueueProgram>> = {
  bullmq: {
    async prepare(progress) {
      if (existsSync(path.join(NODE_PROGRAMS, 'node_modules/.package-lock.json'))) return;
      progress('installing BullMQ');
      await runTool('npm', ['ci', '--prefix', NODE_PROGRAMS, '--no-audit', '--no-fund']);
    },
    version: () => packageVersion(path.join(NODE_PROGRAMS, 'node_modules/bullmq')),
    run: (args) => runTool(process.execPath, [path.join(NODE_PROGRAMS, 'bullmq-rate.mjs'), ...args]),
  },
  sidekiq: {
    async prepare() {
      if (!isInstalled('sidekiq'))
        throw new Error('sidekiq was not found; install it (ruby-sidekiq on Debian) and add it to PATH');
    },
    version: () => programVersion('sidekiq'),
    run: (args) => runTool('ruby', [path.join(RUBY_PROGRAMS, 'sidekiq_rate.rb'), ...args]),
  },
};
