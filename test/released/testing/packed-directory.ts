/** Stores a replica's directory in small files. Segments are mostly zeros, so they compress very well. */
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { zstdCompressSync, zstdDecompressSync } from 'node:zlib';

const PACKED = /\.zst$/;

export function packDirectory(from: string, into: string): void {
  rmSync(into, { recursive: true, force: true });
  mkdirSync(into, { recursive: true });
  for (const name of readdirSync(from)) {
    packFile(path.join(from, name), path.join(into, `${name}.zst`));
  }
}

export function packFile(from: string, into: string): void {
  writeFileSync(into, zstdCompressSync(readFileSync(from)));
}

export function unpackFile(from: string, into: string): void {
  writeFileSync(into, zstdDecompressSync(readFileSync(from)));
}

export function unpackDirectory(from: string, into: string): void {
  mkdirSync(into, { recursive: true });
  for (const name of readdirSync(from)) {
    unpackFile(path.join(from, name), path.join(into, name.replace(PACKED, '')));
  }
}
