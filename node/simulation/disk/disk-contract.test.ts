/**
 * Without faults, the simulated disk must satisfy the same contract as a real one. Real time only drives
 * virtual time here.
 */
import type { TestContext } from 'node:test';
import type { Files } from '../../src/storage/files/files.ts';
import { testFiles } from '../../src/storage/files/files.contract.ts';
import { Disk, drawDiskOptions } from './disk.ts';
import { Process } from '../runtime/process.ts';
import { Random } from '../random.ts';
import { Time } from '../runtime/time.ts';

function makeFiles(context: TestContext): Files {
  const time = new Time();
  const random = new Random(context.name);
  const pump = (): void => {
    while (time.step()) {
      // One of these events produces whatever the test is waiting for.
    }
    next = setImmediate(pump);
  };
  let next = setImmediate(pump);
  context.after(() => clearImmediate(next));
  return new Disk(time, random, drawDiskOptions(random)).mount(new Process(time));
}

testFiles('the simulated disk', makeFiles);
