/**
 * Gets Redis's sources, which hold its tests, from Debian. apt checks the signatures; its system-wide state
 * stays as it is.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, globSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';

const CACHE = path.join(import.meta.dirname, '../../node_modules/.cache');
const SOURCE_LIST =
  'deb-src [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] http://deb.debian.org/debian bookworm main\n';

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
      `-oDir::State::Lists=${cwd}/lists`,
      `-oDir::Cache=${cwd}`,
    ];
    execFileSync('apt-get', [...options, 'update'], { cwd, stdio: 'pipe' });
    execFileSync('apt-get', [...options, 'source', '--tar-only', 'redis'], { cwd, stdio: 'pipe' });
    const archives = globSync('redis_*.orig.tar.gz', { cwd });
    execFileSync('tar', ['-C', 'redis', '--strip-components=1', '-xf', ...archives], { cwd });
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
