/** Installs pinned versions of the programs of each language, separately from the product's dependencies. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import {
  CACHE,
  installPythonPackages,
  olderPythonOf,
  pythonOf,
  runIn,
  whenChanged,
} from '../../testing/installation.ts';

type Toolchain = 'node' | 'python' | 'go' | 'ruby' | 'java';

/** The toolchain of each folder. Programs whose dependencies conflict are in separate folders. */
export const TOOLCHAINS = {
  node: 'node',
  'search-node': 'node',
  python: 'python',
  'search-python': 'python',
  arq: 'python',
  crawlee: 'python',
  langchain: 'python',
  llamaindex: 'python',
  'older-redisvl': 'python',
  go: 'go',
  ruby: 'ruby',
  java: 'java',
  'spring-boot': 'java',
} as const satisfies Record<string, Toolchain>;

export type Language = keyof typeof TOOLCHAINS;
export type CommandLine = readonly [string, ...string[]];

const INSTALLED = path.join(CACHE, 'programs');
export const PYTHON = pythonFor('python');
export const GO_APPLICATIONS = path.join(INSTALLED, 'go-applications');
const JAVA_FOLDER = path.join(INSTALLED, 'java');
/** A class path: Java itself expands the asterisk. */
export const JAVA_LIBRARIES = path.join(JAVA_FOLDER, '*');
const LETTUCE_6_FOLDER = path.join(JAVA_FOLDER, 'lettuce-6');
/** The same libraries, but with Lettuce 6 instead of 7. */
export const LETTUCE_6_LIBRARIES = path.join(LETTUCE_6_FOLDER, '*');
export const SPRING_BOOT_LIBRARIES = path.join(INSTALLED, 'spring-boot', '*');
const COPY_DEPENDENCIES = 'org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies';

/** A prerequisite, and a command that succeeds in the folder of the programs if it is installed. */
type Need = readonly [name: string, probe: CommandLine];

const NEEDS: Readonly<Record<Toolchain, Need>> = {
  node: ['npm', ['npm', '--version']],
  python: [
    'Python 3.15 or newer with venv',
    ['python3', '-c', 'import ensurepip, sys; assert sys.version_info >= (3, 15)'],
  ],
  // The command fails if Go is older than `go.mod` requires and cannot download that release.
  go: ['Go 1.27 or newer', ['go', 'list', '-m']],
  ruby: ['Ruby with Sidekiq (Debian: ruby-sidekiq)', ['sidekiq', '--version']],
  java: [
    'JDK 25 or newer with Maven 3.10 or newer',
    [
      'sh',
      '-c',
      'javac --release 25 --version && mvn --version | grep -Eq "Apache Maven (3[.][1-9][0-9]|[4-9])[.]"',
    ],
  ],
};

export function pythonFor(language: Language): string {
  return pythonOf(path.join(INSTALLED, language));
}

export function folderOf(language: Language): string {
  return path.join(import.meta.dirname, '..', language);
}

/** Returns for each language why its programs are skipped, if they are. An installation that fails throws. */
export async function installAll(
  languages: readonly Language[],
): Promise<ReadonlyMap<Language, string | undefined>> {
  const installing = Array.from(new Set(languages), async (each) => [each, await install(each)] as const);
  return new Map(await Promise.all(installing));
}

function needOf(language: Language): Need {
  const version = olderPythonOf(folderOf(language));
  if (version === undefined) return NEEDS[TOOLCHAINS[language]];
  return [`Python ${version} with venv`, [`python${version}`, '-c', 'import ensurepip']];
}

async function install(language: Language): Promise<string | undefined> {
  const toolchain = TOOLCHAINS[language];
  const cwd = folderOf(language);
  const [needed, [probe, ...probeArguments]] = needOf(language);
  if (spawnSync(probe, probeArguments, { cwd }).status !== 0) return `${needed} is not installed`;
  const run = async (file: string, ...args: string[]): Promise<void> => {
    await runIn(cwd, file, ...args);
  };
  const read = (file: string): string => readFileSync(path.join(cwd, file), 'utf8');
  mkdirSync(INSTALLED, { recursive: true });
  if (toolchain === 'go') await run('go', 'build', '-buildvcs=false', '-o', GO_APPLICATIONS);
  else if (toolchain === 'node') {
    await whenChanged(read('package-lock.json'), path.join(cwd, 'node_modules'), () =>
      run('npm', 'ci', '--prefix', cwd, '--no-audit', '--no-fund'),
    );
  } else if (toolchain === 'python') {
    await installPythonPackages(cwd, path.join(INSTALLED, language));
  } else if (toolchain === 'java') {
    const folder = path.join(INSTALLED, language);
    await whenChanged(read('pom.xml'), folder, async () => {
      rmSync(folder, { recursive: true, force: true });
      const copy = ['--batch-mode', '--quiet', COPY_DEPENDENCIES];
      await run('mvn', ...copy, `-DoutputDirectory=${folder}`);
      if (language === 'java')
        await run('mvn', ...copy, '-Plettuce-6', `-DoutputDirectory=${LETTUCE_6_FOLDER}`);
    });
  }
  return undefined;
}
