/**
 * Keeps secrets and user data out of a report, in two steps. The first step removes fields that can contain
 * arbitrary user input. The second searches the remaining text for the values of the cluster's Secrets and
 * environment variables, because a message may quote them.
 */
import type { PodAdditions } from '../src/resource/spec/pod-template.ts';
import { type LogLine, recordOf } from './log-line.ts';
import { REPLICA_CONTAINER } from './pods.ts';
import { QUOTING_EVENTS, REPORTED_EVENTS, REPORTED_FIELDS } from './reported-events.ts';

const REDACTED = '[redacted]';
/**
 * Container names in the other pods that the operator runs. In a replica's pod, a sidecar may use these
 * names.
 */
const OTHER_CONTAINERS = ['archiver', 'restore', 'replicator', 'promote', 'gateway', 'operator'];
/** Fields that contain free text, at any depth. */
const FREE_FIELDS = new Set(['rules', 'httpHeaders', 'exec', 'lifecycle', 'podTemplate']);
const OWN_ANNOTATION = /^paxoskv\.dev\//;
const HARMLESS_VARIABLE = /^(?:PAXOSCTL_(?:ENDPOINTS|\w+_FILE)|PAXOSKV_LOG_\w+|NODE_OPTIONS)$/;
/** Shorter variable values, such as `true`, would match everywhere. */
const SEARCHED_CHARACTERS_MIN = 12;
const URL_CREDENTIALS = /(?<=:\/\/)[^\s/"]+(?=@)/g;
const URL_QUERY = /(:\/\/[^\s?"]+\?)[^\s"\\]+/g;
/** What Node.js prints when memory runs out. */
const FATAL_ERROR = /^FATAL ERROR: [\w -]+$/;

type Fields = Readonly<Record<string, unknown>>;

export class Redaction {
  readonly #secrets = new Set<string>();
  /** A report contains neither the settings nor the logs of any other container. */
  readonly ownContainers: ReadonlySet<unknown>;

  constructor({ containers = [], initContainers = [] }: PodAdditions = {}) {
    const added = [...containers, ...initContainers];
    const others = OTHER_CONTAINERS.filter((own) => !added.some(({ name }) => name === own));
    this.ownContainers = new Set([REPLICA_CONTAINER, 'prepare', ...others]);
    // Records their variables, which the API server may quote when it rejects the pod.
    this.object(added);
  }

  /** Each line of the value is searched for literally, and in its JSON, URL and base64 encodings. */
  addSecret(value: string): void {
    for (const line of [value, ...value.split(/[\r\n]+/)].filter((each) => each.trim() !== ''))
      for (const form of [
        line,
        JSON.stringify(line).slice(1, -1),
        encodeURIComponent(line),
        Buffer.from(line).toString('base64'),
      ])
        this.#secrets.add(form);
  }

  /**
   * The first step, for Kubernetes objects. `field` is the name of the field or list that contains the value.
   */
  object(value: unknown, field = ''): unknown {
    if (FREE_FIELDS.has(field)) return REDACTED;
    if (Array.isArray(value)) return value.map((item) => this.object(item, field));
    if (typeof value !== 'object' || value === null) return value;
    const fields = value as Fields;
    const entries = Object.entries(fields).map(([key, inner]) => {
      if (mayShow(field, key, fields, this.ownContainers)) return [key, this.object(inner, key)];
      if (field === 'env' && String(inner).length >= SEARCHED_CHARACTERS_MIN) this.addSecret(String(inner));
      return [key, REDACTED];
    });
    return Object.fromEntries(entries);
  }

  /** The second step, after all objects have passed the first. */
  text(text: string): string {
    return [...this.#secrets]
      .toSorted((left, right) => right.length - left.length)
      .reduce((rest, secret) => rest.replaceAll(secret, REDACTED), text)
      .replaceAll(URL_CREDENTIALS, REDACTED)
      .replaceAll(URL_QUERY, `$1${REDACTED}`);
  }
}

function mayShow(field: string, key: string, fields: Fields, ownContainers: ReadonlySet<unknown>): boolean {
  if (/annotations$/i.test(field)) return OWN_ANNOTATION.test(key);
  if (/containers$/i.test(field))
    return ownContainers.has(fields['name']) || ['name', 'image', 'resources'].includes(key);
  if (field === 'env') return key !== 'value' || HARMLESS_VARIABLE.test(String(fields['name']));
  if (field === 'volumes')
    return ['name', 'persistentVolumeClaim', 'secret', 'configMap', 'emptyDir'].includes(key);
  if (key !== 'message') return true;
  // These quote the output of a container, the command of a hook or the rules of a user.
  if (field === 'terminated' || field === 'users' || /^UserNotReady$|Hook/.test(String(fields['reason'])))
    return false;
  const { fieldPath = '' } = (fields['involvedObject'] ?? {}) as { fieldPath?: string };
  return fieldPath === '' || ownContainers.has(/\{(.*)\}/.exec(fieldPath)?.[1]);
}

/** The first step, for logs. A line that is not a listed event keeps only its time, its level and its name. */
export function redactedLine(line: LogLine): Fields {
  const record = recordOf(line);
  const { time, pod, container, level, event, message, namespace, name } = record;
  if (FATAL_ERROR.test(line.text)) return record;
  if (typeof event !== 'string' || !REPORTED_EVENTS.has(event)) {
    // The report selects the operator's lines by the cluster that they name.
    const about = container === 'operator' && { namespace, name };
    return { level, event, message: REDACTED, time, pod, container, ...about };
  }
  const listed = Object.entries(record).filter(([field]) => REPORTED_FIELDS.has(field));
  return {
    ...Object.fromEntries(listed),
    ...(QUOTING_EVENTS.has(event) && { message: String(message).replace(/".*"/s, REDACTED) }),
  };
}
