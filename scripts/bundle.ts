/** `npm run bundle -- DIRECTORY REPOSITORY`: writes the bundle for OperatorHub. */
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { bundleFiles } from './operator-bundle.ts';

const [directory, repository = '', ...more] = process.argv.slice(2);
if (directory === undefined || more.length > 0 || !/^[a-z0-9][-a-z0-9._:/]*[a-z0-9]$/.test(repository)) {
  console.error('Usage: npm run bundle -- DIRECTORY REPOSITORY');
  console.error(
    'REPOSITORY is the prefix of the operator and node images, such as registry.example.com/paxoskv.',
  );
  process.exit(2);
}

for (const file of bundleFiles(repository)) {
  const name = path.join(directory, file.path);
  mkdirSync(path.dirname(name), { recursive: true });
  writeFileSync(name, file.text);
  console.log(name);
}
