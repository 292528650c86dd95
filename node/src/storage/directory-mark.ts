/**
 * Distinguishes a copy of a data directory from the original. At each start, a replica creates an empty file
 * whose name contains that file's own inode number and birth time. A copy has the same name, but is a
 * different file. The marks hold no data, so they need no free blocks and cannot be torn.
 *
 * A copy that is written over the original keeps the original's files, and so its mark. To recognize that, a
 * running replica keeps replacing a second file, the stamp, which contains its own inode number and birth
 * time. Its name is fixed, because a slow copy would miss a file whose name changes.
 */
import {
  closeSync,
  fsyncSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  type BigIntStats,
} from 'node:fs';
import { open, rename, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { segmentNumber } from './segments/segment.ts';
import { syncDirectory } from '../../lib/sync-directory.ts';

/** A directory with this file is a copy, whatever its marks say. Operators may create it, too. */
const COPIED_NAME = 'copied';
/** No replica starts in a directory with this file, because its original has been seen running. */
export const DUPLICATE_NAME = 'duplicate';
const MARK_NAME = /^mark-(\d+)-(\d+)$/;
const UNFINISHED_NAME = 'mark.unfinished';
const STAMP_NAME = 'stamp';

interface FileIdentity {
  readonly inode: bigint;
  /** 0 if the file system does not record it. */
  readonly birthNs: bigint;
}

/**
 * Returns why the directory is a copy, or undefined if nothing suggests that. A directory without a log
 * belongs to no replica yet, so it has nothing to forget.
 */
export function copyEvidence(directory: string, checksMarks: boolean): string | undefined {
  const names = readdirSync(directory);
  if (!names.some((name) => segmentNumber(name) !== undefined)) return undefined;
  if (names.includes(COPIED_NAME)) return `it contains the file "${COPIED_NAME}"`;
  if (!checksMarks) return undefined;
  for (const name of names) {
    const recorded = name === STAMP_NAME ? readFileSync(join(directory, name), 'latin1') : name;
    const [, inode, birthNs] = MARK_NAME.exec(recorded) ?? [];
    if (inode === undefined || birthNs === undefined) continue;
    const found = identityOf(join(directory, name));
    if (differs(BigInt(inode), found.inode)) return `the file ${name} has a different inode number`;
    if (differs(BigInt(birthNs), found.birthNs)) return `the file ${name} has a different birth time`;
  }
  return undefined;
}

/** The directory counts as a copy until `markAsOriginal`, and so do all copies that are made of it. */
export function markAsCopy(directory: string): void {
  createEmpty(join(directory, COPIED_NAME));
  syncDirectory(directory);
}

/** The directory also remains a copy, in case an operator removes this mark. */
export function markAsDuplicate(directory: string): void {
  markAsCopy(directory);
  createEmpty(join(directory, DUPLICATE_NAME));
  syncDirectory(directory);
}

export function isDuplicate(directory: string): boolean {
  return readdirSync(directory).includes(DUPLICATE_NAME);
}

/**
 * Replaces all marks by a new one. Since the name changes, even a copy that is later written over the
 * directory's own files is recognized.
 */
export function markAsOriginal(directory: string): void {
  const unfinished = join(directory, UNFINISHED_NAME);
  rmSync(unfinished, { force: true });
  createEmpty(unfinished);
  const name = markOf(statSync(unfinished, { bigint: true }), statSync(directory, { bigint: true }));
  renameSync(unfinished, join(directory, name));
  rmSync(join(directory, STAMP_NAME), { force: true });
  syncDirectory(directory);
  for (const old of readdirSync(directory)) {
    if (old !== name && (old === COPIED_NAME || MARK_NAME.test(old))) rmSync(join(directory, old));
  }
  syncDirectory(directory);
}

/** Replaces the stamp. The old one and the new one are both valid, so a crash at any point does no harm. */
export async function renewStamp(directory: string): Promise<void> {
  const unfinished = join(directory, `${STAMP_NAME}.unfinished`);
  const file = await open(unfinished, 'w', 0o600);
  try {
    await file.writeFile(markOf(await file.stat({ bigint: true }), await stat(directory, { bigint: true })));
    await file.sync();
  } finally {
    await file.close();
  }
  await rename(unfinished, join(directory, STAMP_NAME));
}

/**
 * Without birth times, Node.js may report the change time instead. The directory has just changed, so equal
 * birth and change times reveal that case.
 */
function markOf(file: BigIntStats, directory: BigIntStats): string {
  const hasBirthTime = directory.birthtimeNs !== directory.ctimeNs && file.birthtimeNs > 0n;
  return `mark-${BigInt.asUintN(64, file.ino)}-${hasBirthTime ? file.birthtimeNs : 0n}`;
}

/** A value that the file system does not report proves nothing. */
function differs(recorded: bigint, found: bigint): boolean {
  return recorded !== 0n && found !== 0n && recorded !== found;
}

function identityOf(file: string): FileIdentity {
  const { ino, birthtimeNs } = statSync(file, { bigint: true });
  return { inode: BigInt.asUintN(64, ino), birthNs: birthtimeNs > 0n ? birthtimeNs : 0n };
}

function createEmpty(file: string): void {
  syncAndClose(openSync(file, 'a', 0o600));
}

function syncAndClose(descriptor: number): void {
  try {
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}
