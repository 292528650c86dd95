/** `npm run bench:collections`: pauses, memory and speed of collections. */
import {
  HELP_OPTIONS,
  CommandLine,
  type OptionSpec,
  optionsOrExit,
} from '../../node/lib/cli/command-line.ts';
import { refuseOptionsOfNpm } from '../../node/lib/cli/npm-options.ts';
import { measureHashMemory } from './hash-memory.ts';
import { LIVES, measurePauses } from './pauses.ts';
import { measureReplicaPauses } from './replica-pauses.ts';
import { measureSpeed } from './speed.ts';

/** Memory is measured first, while the process holds no other data. */
const PARTS: readonly OptionSpec[] = [
  { name: 'memory', help: 'memory of many small hashes, compared with redis-server' },
  { name: 'speed', help: 'CPU time of common commands, at a hundredth of the size' },
  ...Object.keys(LIVES).map((type) => ({ name: type, help: `pauses with one large ${type}` })),
];

const SPECS: readonly OptionSpec[] = [
  { name: 'millions', value: 'N', help: 'millions of elements, or of hashes', fallback: '10' },
  { name: 'replicas', help: 'measure pauses on real replicas instead of a bare store; needs redis-cli' },
  ...PARTS,
  ...HELP_OPTIONS,
];

const { elements, parts, atReplicas } = optionsOrExit(() => {
  refuseOptionsOfNpm('bench:collections', SPECS, process.env);
  const line = new CommandLine(SPECS, process.argv.slice(2));
  const answer = line.helpOrVersion(
    'paxoskv',
    'Measures the named parts, or all parts by default: npm run bench:collections -- [options]',
  );
  if (answer !== undefined) return answer;
  const named = PARTS.filter(({ name }) => line.has(name));
  return {
    elements: line.integer('millions', 1, 100) * 1_000_000,
    parts: named.length === 0 ? PARTS : named,
    atReplicas: line.has('replicas'),
  };
});

for (const { name } of parts) {
  if (name === 'memory') await measureHashMemory(elements);
  else if (name === 'speed') measureSpeed(elements / 100);
  else if (atReplicas) await measureReplicaPauses(name, elements);
  else await measurePauses(name, elements);
}
