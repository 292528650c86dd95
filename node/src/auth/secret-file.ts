/**
 * A file with one or two secrets, one per line. Two are valid while a secret is being replaced: first both
 * are in the file, then only the new one, so that no client is locked out.
 */
import { counted } from '../../lib/counted.ts';
import { InvalidInput } from '../../lib/errors.ts';
import { FileReloader, type Report } from '../../lib/config-files/file-reloader.ts';
import { readSmallFile } from '../../lib/config-files/small-files.ts';
import { matchingSecret, Secret } from './secret.ts';
import { givenSecret, secretLines, type SecretLine } from './secret-lines.ts';

/** The current secret and its replacement. */
const SECRETS_MAX = 2;
/** Redis's limit for a password. */
const SECRET_BYTES_MAX = 512;
/** Two secrets, their line ends, and room for some empty lines. */
const FILE_BYTES_MAX = 4_096;
/** Not allowed in an HTTP header. */
// oxlint-disable-next-line no-control-regex -- control characters are what this is about
const CONTROL = /[\u0000-\u001f\u007f]/;

export interface SecretFileOptions {
  /** The option name, including its dashes, for error messages. */
  readonly option: string;
  readonly name: string;
  /** The name of a secret in messages: `password`. */
  readonly noun: string;
  /** A shorter secret is refused. */
  readonly bytesMin: number;
  readonly report: Report;
  readonly pollIntervalMs?: number;
}

export class SecretFile {
  readonly #files: FileReloader<readonly Secret[]>;

  /** Throws `InvalidInput`, which quotes the file's name and never its content. */
  constructor(options: SecretFileOptions) {
    const { option, name, noun, report, pollIntervalMs } = options;
    this.#files = new FileReloader<readonly Secret[]>({
      names: [name],
      read: (previous) => secretsOf(readLines(options), previous),
      describe: (secrets) => `${counted(secrets.length, noun)} of ${name}`,
      report: (text, isValid) => report(`${option} ${text}`, isValid),
      ...(pollIntervalMs === undefined ? {} : { pollIntervalMs }),
    });
  }

  /** At least one, in the order of the file. */
  get current(): readonly Secret[] {
    return this.#files.value;
  }

  /** Finds the secret with the given text, one character per byte, in constant time. */
  match(given: string): Secret | undefined {
    return matchingSecret(this.current, givenSecret(given));
  }

  /** The listener is called with the new secrets after each reload. */
  onChange(listener: (current: readonly Secret[]) => void): void {
    this.#files.onChange(listener);
  }

  close(): void {
    this.#files.close();
  }
}

/** A secret that stays valid keeps its object, so that callers can compare objects. */
function secretsOf(lines: readonly SecretLine[], previous: readonly Secret[] = []): Secret[] {
  return lines.map(({ text }) => matchingSecret(previous, text) ?? new Secret(text));
}

function readLines({ option, name, noun, bytesMin }: SecretFileOptions): SecretLine[] {
  const bytes = readSmallFile(option, name, FILE_BYTES_MAX);
  const lines = secretLines(option, name, bytes);
  const refuse = (rule: string): never => {
    throw new InvalidInput(option, name, `must name a file ${rule}`);
  };
  if (lines.length === 0)
    refuse(`with a ${noun} in it${bytes.includes('#') ? ', not only comments ("# …")' : ''}`);
  if (lines.length > SECRETS_MAX) refuse(`of at most ${SECRETS_MAX} lines, with one ${noun} per line`);
  for (const { text, number } of lines) {
    const refuseLine = (rule: string, what: string): never =>
      refuse(`whose ${noun}s ${rule}: line ${number} ${what}`);
    if (text.length < bytesMin) refuseLine(`have at least ${bytesMin} bytes each`, `has ${text.length}`);
    if (text.length > SECRET_BYTES_MAX)
      refuseLine(`have at most ${SECRET_BYTES_MAX} bytes each`, `has ${text.length}`);
    if (CONTROL.test(text)) refuseLine('contain no control characters', 'contains one');
    // HTTP strips leading and trailing spaces from header values.
    if (text.startsWith(' ')) refuseLine('have no space at either end', 'begins with one');
    if (text.endsWith(' ')) refuseLine('have no space at either end', 'ends with one');
  }
  if (new Set(lines.map(({ text }) => text)).size < lines.length) refuse(`whose ${noun}s differ`);
  return lines;
}
