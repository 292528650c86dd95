/**
 * Gets Redis's sources, which hold its tests, from Debian. The system-wide state of apt stays as it is.
 */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';

const CACHE = path.join(import.meta.dirname, '../../node_modules/.cache');
/** Ubuntu lacks Debian's keys, so the checksum of the archive takes the place of apt's signatures. */
const SOURCE_LIST = 'deb-src [trusted=yes] http://deb.debian.org/debian bookworm main\n';
const ARCHIVE = 'redis_7.0.15.orig.tar.gz';
const ARCHIVE_SHA256 = '4b1dc4ee6d622a09fff9c6777191209750fb5e5a725ef78ea012d6eef4c22982';

/** The directory that holds `tests`; downloaded once. */
export function redisSources(): string {
  const target = path.join(CACHE, 'redis-suite');
  if (existsSync(target)) return target;
  mkdirSync(CACHE, { recursive: true });
  const cwd = mkdtempSync(`${target}-`);
  try {
    for (const directory of ['lists/partial', 'parts', 'redis'])
      mkdirSync(path.join(cwd, directory), { recursive: true });
    writeFileSync(path.join(cwd, 'sources.list'), SOURCE_LIST);
    const options = [
      `-oDir::Etc::SourceList=${cwd}/sources.list`,
      `-oDir::Etc::SourceParts=${cwd}/parts`,
      `-oDir::Etc::TrustedParts=${cwd}/parts`,
      `-oDir::State::Lists=${cwd}/lists`,
      `-oDir::Cache=${cwd}`,
    ];
    execFileSync('apt-get', [...options, 'update'], { cwd, stdio: 'pipe' });
    execFileSync('apt-get', [...options, 'source', '--tar-only', 'redis'], { cwd, stdio: 'pipe' });
    const checksum = createHash('sha256')
      .update(readFileSync(path.join(cwd, ARCHIVE)))
      .digest('hex');
    if (checksum !== ARCHIVE_SHA256) throw new Error(`${ARCHIVE} has the wrong SHA-256 checksum ${checksum}`);
    execFileSync('tar', ['-C', 'redis', '--strip-components=1', '-xf', ARCHIVE], { cwd });
    renameSync(path.join(cwd, 'redis'), target);
    return target;
  } catch (cause) {
    throw new Error(
      "cannot get Debian's source package of redis: unpack Redis 7.0.15 and name it with --sources",
      {
        cause,
      },
    );
  } finally {
    rmSync(cwd, { recursive: true });
  }
}
