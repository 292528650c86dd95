/**
 * The single-replica clusters in one folder of a release, such as `0.4.0/standby`. The same steps use them
 * with the programs of that release and with the current ones, and collect the answers for a comparison.
 */
import { mkdirSync, readdirSync, rmSync } from 'node:fs';
import path from 'node:path';
import type { TestContext } from 'node:test';
import { freePortBase } from '../../../node/local/free-ports.ts';
import { RunningArchiver } from '../../paxosctl/archive/testing/running-archiver.ts';
import { addressesFor, jsonOf, paxosctl, type Said, succeeded } from '../../testing/paxosctl.ts';
import { type ClusterChoices, RealCluster } from '../../testing/real-cluster.ts';
import { releaseNamed, type ReleasePrograms } from '../../testing/releases.ts';
import { scratchDirectory } from '../../testing/scratch-directory.ts';
import { Site } from '../../testing/standby.ts';
import { fieldsOf } from './http-program.ts';
import { packDirectory, unpackDirectory } from './packed-directory.ts';
import { recorded, recordedPath, writeRecorded } from './recorded.ts';
import type { Fields } from './redis-program.ts';

export class RecordedSites {
  readonly programs: ReleasePrograms;
  readonly answers: Record<string, unknown> = {};
  readonly #t: TestContext;
  readonly #release: string;
  readonly #folder: string;

  constructor(t: TestContext, release: string, folder: string, programs: ReleasePrograms) {
    this.#t = t;
    this.#release = release;
    this.#folder = folder;
    this.programs = programs;
  }

  /** Whether the release has stored JSON documents and search indexes. */
  get hasDocuments(): boolean {
    return releaseNamed(this.#release).version >= 6;
  }

  path(name: string): string {
    return recordedPath(this.#release, path.join(this.#folder, name));
  }

  read(name: string): unknown {
    return recorded(this.#release, path.join(this.#folder, name));
  }

  write(name: string, content: unknown): void {
    writeRecorded(this.#release, path.join(this.#folder, name), content);
  }

  async start(choices: ClusterChoices = {}): Promise<Site> {
    const cluster = await RealCluster.start(this.#t, 1, { ...choices, program: this.programs.replica });
    const site = new Site(this.#t, cluster);
    site.paxosctlChoices = { program: this.programs.paxosctl };
    return site;
  }

  /** Starts a cluster from the directory that `paxosctl seed` or `paxosctl restore` creates. */
  async create(args: readonly string[], givenPortBase?: number): Promise<{ site: Site; said: Said }> {
    const directory = scratchDirectory();
    const portBase = givenPortBase ?? (await freePortBase(1));
    const place = ['--dir', path.join(directory, 'replica-0'), ...addressesFor(portBase, 1)];
    const said = await this.run(args[0] ?? '', [...args.slice(1), ...place]);
    return { site: await this.start({ directory, portBase }), said };
  }

  /** Kills the replica, and records its directory. */
  async keep({ cluster }: Site, name: string): Promise<void> {
    await cluster.kill(0);
    packDirectory(cluster.directoryOf(0), this.path(name));
  }

  /** Starts a recorded directory as the original, because a copy would end the sessions of gateways. */
  async open(name: string, choices: ClusterChoices = {}): Promise<Site> {
    const directory = scratchDirectory();
    const replica = path.join(directory, 'replica-0');
    unpackDirectory(this.path(name), replica);
    for (const file of readdirSync(replica))
      if (/^(?:mark-|stamp)/.test(file)) rmSync(path.join(replica, file));
    return await this.start({ ...choices, directory });
  }

  /** Archives the cluster into the folder `archive`. */
  async archive({ cluster }: Site): Promise<RunningArchiver> {
    mkdirSync(this.path('archive'), { recursive: true });
    const options = ['--to', this.path('archive'), '--log-interval', '5s'];
    const archiver = await RunningArchiver.start(this.#t, cluster, options, {}, this.programs.paxosctl);
    await archiver.caughtUp();
    return archiver;
  }

  /** Runs a command of `paxosctl` that must succeed, and adds the fields of its output to the answers. */
  async run(command: string, args: readonly string[]): Promise<Said> {
    const words = [...command.split(' '), ...args, '--output=json'];
    const said = succeeded(await paxosctl(words, { program: this.programs.paxosctl }));
    const name = `paxosctl ${command}`;
    const earlier = (this.answers[name] as Fields | undefined)?.fields ?? [];
    this.answers[name] = { fields: [...new Set([...earlier, ...fieldsOf(jsonOf(said))])] };
    return said;
  }

  /** Adds the fields of a response of the admin port to the answers. */
  async get(name: string, site: Site, route: string): Promise<void> {
    const response = await fetch(`http://${site.endpoints}${route}`);
    this.answers[`${name} GET ${route}`] = {
      status: response.status,
      fields: fieldsOf(await response.json()),
    };
  }
}
