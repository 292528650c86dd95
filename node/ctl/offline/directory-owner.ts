/**
 * Identifies the replica and the cluster of a damaged directory. Every segment of a log begins with both, so
 * one readable segment is enough. If the log is empty or missing, the high-water mark names them.
 */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { NodeError } from '../../lib/errors.ts';
import { replicaText } from '../../src/paxos/ballot.ts';
import { decodeMark, HIGH_WATER_NAME } from '../../src/storage/high-water-mark.ts';
import { segmentNumber } from '../../src/storage/segments/segment.ts';
import { scanSegment } from '../../src/storage/segments/segment-scan.ts';

export interface DirectoryNames {
  /** Undefined if no segment names the replica, or if segments contradict each other. */
  readonly replica: string | undefined;
  /** Undefined in the same cases, and for a replica that belongs to no cluster. */
  readonly cluster: string | undefined;
}

/** Holds one segment in memory at a time. */
export function namesIn(directory: string): DirectoryNames {
  const replicas = new Set<string>();
  const clusters = new Set<string>();
  const files = readdirSync(directory);
  let isBlank = true;
  for (const file of files) {
    const number = segmentNumber(file);
    if (number === undefined) continue;
    try {
      scanSegment(readFileSync(path.join(directory, file)), number, undefined, (record) => {
        if (record.kind === 'header') replicas.add(replicaText(record.replica));
        if (record.kind === 'joined') clusters.add(record.cluster);
      });
    } catch (error) {
      // The records before the damage have been visited. An unreadable file has nothing to contribute.
      if (!(error instanceof NodeError) && (error as NodeJS.ErrnoException).code !== 'EIO') throw error;
      isBlank = false;
    }
  }
  if (isBlank && replicas.size === 0 && files.includes(HIGH_WATER_NAME)) return namesInMark(directory);
  return { replica: only(replicas), cluster: only(clusters) };
}

function namesInMark(directory: string): DirectoryNames {
  const mark = decodeMark(readFileSync(path.join(directory, HIGH_WATER_NAME)));
  if (mark === undefined || mark === 'damaged') return { replica: undefined, cluster: undefined };
  return { replica: replicaText(mark.replica), cluster: mark.cluster };
}

function only(names: ReadonlySet<string>): string | undefined {
  return names.size === 1 ? [...names][0] : undefined;
}
