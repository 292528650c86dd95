/**
 * A fake `kubectl` that responds from files, for situations that would take minutes in a real Kubernetes. Its
 * port-forwards point to local ports.
 */
import { renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { TestContext } from 'node:test';
import type { Said } from './paxosctl.ts';
import { scratchFolder, type Started, startIn } from './plugin.ts';

/** The name of a response file consists of the positional arguments and the options that select something. */
const SCRIPT = `#!/bin/sh
echo "$*" >>calls
for word; do case $word in
  --container=*|--previous) name="$name \${word##*[=-]}" ;;
  --selector=*component=operator) name="$name operator" ;;
  --selector=*archive-of*) name="$name archive" ;;
  --selector=*/cluster=*-s[0-9]) name="$name \${word##*=}" ;;
  -*) ;;
  *) name="$name \${word#pod/}" ;;
esac; done
[ -f "answer$name" ] || { echo "Error from server (Forbidden):$name" >&2; exit 1; }
cat "answer$name"
[ "$1" != port-forward ] || exec sleep 600
`;

export const GET_DEMO = 'get paxosclusters.paxoskv.dev demo';

export function demo(spec: object = {}, metadata: object = {}): object {
  return {
    metadata: { name: 'demo', namespace: 'shop', generation: 1, ...metadata },
    spec: { replicas: 3, image: 'paxoskv/node:test', auth: { enabled: true }, ...spec },
    status: { observedGeneration: 1, clusterId: 'a'.repeat(32), leader: 'demo-0' },
  };
}

/** The pod is ready, unless `container` overrides that. */
export function pod(name: string, container: object = {}, uid = name): object {
  return {
    metadata: { name, namespace: 'shop', uid },
    spec: {},
    status: {
      conditions: [{ type: 'Ready', status: 'state' in container ? 'False' : 'True' }],
      containerStatuses: [{ name: 'node', restartCount: 0, state: { running: {} }, ...container }],
    },
  };
}

export class StandInKubectl {
  readonly #t: TestContext;
  readonly folder: string;

  constructor(t: TestContext) {
    this.#t = t;
    this.folder = scratchFolder(t);
    writeFileSync(this.file('kubectl'), SCRIPT, { mode: 0o755 });
    this.answer(GET_DEMO, demo());
    for (const kind of ['pods', 'pods operator', 'pods archive']) this.answer(`get ${kind}`, []);
  }

  file(name: string): string {
    return path.join(this.folder, name);
  }

  answer(request: string, value: string | object): void {
    writeFileSync(
      this.file('next'),
      typeof value === 'string' ? value : JSON.stringify(Array.isArray(value) ? { items: value } : value),
    );
    renameSync(this.file('next'), this.file(`answer ${request}`));
  }

  secret(name: string, key: string, value: string): void {
    this.answer(`get secret ${name}`, { data: { [key]: Buffer.from(value).toString('base64') } });
  }

  start(line: string): Started {
    return startIn(this.#t, this.folder, ['kubectl-paxoskv', ...line.split(' ')]);
  }

  run(line: string, text?: string): Promise<Said> {
    const { input, ended } = this.start(line);
    input.end(text);
    return ended;
  }
}
