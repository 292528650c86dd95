/** Logs runtime events, each with a message and fields. */
import type { Logger } from '../../node/lib/logging/logger.ts';
import type { Level } from '../../node/lib/logging/level.ts';
import type { Fields } from '../../node/lib/logging/log-format.ts';
import { stackText } from '../../node/lib/logging/process-logger.ts';
import type { RuntimeEvent, RuntimeObserver } from './kube/runtime-event.ts';

/** By event name. A test keeps the table in `docs/reference/logs.md` up to date. */
export const RUNTIME_LINE_LEVELS = {
  listed: 'info',
  'listed-again': 'debug',
  'informer-failed': 'warn',
  'reconcile-failed': 'warn',
  reconciled: 'debug',
  leadership: 'info',
  'lease-failed': 'warn',
  'event-dropped': 'warn',
  'request-done': 'trace',
  dequeued: 'trace',
} as const satisfies Readonly<Record<string, Level>>;

type RuntimeLineName = keyof typeof RUNTIME_LINE_LEVELS;

/** An observer that logs the events whose level is enabled. */
export function runtimeLogLines(logger: Logger): RuntimeObserver {
  return (event) => {
    const name = nameOf(event);
    const level = RUNTIME_LINE_LEVELS[name];
    if (logger.admits(level, name)) logger.write(level, name, sentenceOf(event), fieldsOf(event));
  };
}

function nameOf(event: RuntimeEvent): RuntimeLineName {
  switch (event.kind) {
    case 'listed':
      return event.why === 'periodic' ? 'listed-again' : 'listed';
    case 'informerFailed':
      return 'informer-failed';
    case 'reconciled':
      return event.error === undefined ? 'reconciled' : 'reconcile-failed';
    case 'leadership':
      return 'leadership';
    case 'leaseFailed':
      return 'lease-failed';
    case 'eventDropped':
      return 'event-dropped';
    case 'requestDone':
      return 'request-done';
    case 'dequeued':
      return 'dequeued';
  }
}

function sentenceOf(event: RuntimeEvent): string {
  switch (event.kind) {
    case 'listed':
      return `listed ${event.objects} ${event.resource}${event.why === 'recovery' ? ' after a failure' : ''}`;
    case 'informerFailed':
      return `${event.error.message}; retrying in ${seconds(event.retryInMs)}`;
    case 'reconciled':
      return event.error === undefined
        ? `reconciled ${event.controller} ${event.key} in ${event.durationMs.toFixed(0)} ms`
        : failureText(event, event.error);
    case 'leadership':
      return leadershipText(event);
    case 'leaseFailed':
      return `Lease ${event.lease}: ${event.error.message}`;
    case 'eventDropped':
      return `dropped the Event ${event.reason} about ${event.about}: ${event.why}`;
    case 'requestDone':
      return `${event.method} ${event.host}: ${event.code}, ${event.durationMs.toFixed(0)} ms`;
    case 'dequeued':
      return `${event.controller}: a key waited ${event.waitedMs.toFixed(0)} ms in the queue`;
  }
}

function leadershipText({ lease, state, detail }: RuntimeEvent & { kind: 'leadership' }): string {
  switch (state) {
    case 'leading':
      return `acquired the Lease ${lease} as ${detail}: this process is active`;
    case 'following':
      return `waiting for the Lease ${lease}, which is held by ${detail}`;
    case 'released':
      return `released the Lease ${lease}`;
    case 'lost':
      return `lost the Lease ${lease}: ${detail}`;
  }
}

/** Only bugs are logged with their stack. */
function failureText(
  { controller, key, nextInMs }: RuntimeEvent & { kind: 'reconciled' },
  error: Error,
): string {
  const isExternal = 'code' in error && error.code !== 'ERR_ASSERTION';
  const what = isExternal ? error.message : stackText(error);
  return `${controller} ${key}: ${what}; retrying in ${seconds(nextInMs ?? 0)}`;
}

function seconds(delayMs: number): string {
  return `${(delayMs / 1_000).toFixed(1)} s`;
}

/** The properties of the event, with the key split into namespace and name. Errors are in the message. */
function fieldsOf(event: RuntimeEvent): Fields {
  switch (event.kind) {
    case 'reconciled': {
      const { controller, key, result, durationMs, nextInMs } = event;
      const [namespace, name] = key.split('/');
      return { controller, namespace, name, result, durationMs: Math.round(durationMs), nextInMs };
    }
    case 'informerFailed':
      return { resource: event.resource, retryInMs: Math.round(event.retryInMs) };
    case 'leaseFailed':
      return { lease: event.lease };
    case 'listed':
    case 'leadership':
    case 'eventDropped':
    case 'requestDone':
    case 'dequeued': {
      const { kind: _, ...rest } = event;
      return rest;
    }
  }
}
