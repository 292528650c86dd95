/**
 * Mutants of sessions. A request must be executed once and always get the same reply, and all replicas must
 * evict a session at the same moment.
 */
import type { Mutant } from './mutant.ts';

const COMMANDS = 'src/kv/commands/internal/sessions.ts';
const SESSIONS = 'src/kv/state/sessions.ts';

export const SESSION_MUTANTS: readonly Mutant[] = [
  {
    name: 'reply of a session not stored',
    file: COMMANDS,
    replace: 'sessions.replace({ id, sequence, fingerprint, reply: kept }, affordableBytes(store))',
    by: 'sessions.replace({ id, sequence, fingerprint, reply: undefined })',
    why: 'a client whose reply was lost never receives it',
  },
  {
    name: 'sequence of a session not stored',
    file: COMMANDS,
    replace: 'sessions.replace({ id, sequence, fingerprint, reply: kept }, affordableBytes(store))',
    by: 'sessions.replace({ ...session, reply: kept }, affordableBytes(store))',
    why: 'a retried request is executed again',
  },
  {
    name: 'retry in a session done again',
    file: COMMANDS,
    replace: 'if (sequence === session.sequence) {',
    by: 'if (sequence + 1 === session.sequence) {',
    why: 'a retried request is executed again',
  },
  {
    name: 'older sequence done',
    file: COMMANDS,
    replace: 'if (sequence < session.sequence) return errors.oldSequence(sequence, session.sequence);',
    by: '',
    why: 'a delayed copy of an older request is executed again',
  },
  {
    name: 'request of a session not compared',
    file: COMMANDS,
    replace: 'if (fingerprint !== session.fingerprint) return errors.otherRequest;',
    by: '',
    why: 'a client receives the reply to a different request',
  },
  {
    name: 'unknown session taken for a new one',
    file: COMMANDS,
    replace: 'if (session === undefined) return errors.noSession;',
    by: 'if (session === undefined) {\n    sessions.open(id);\n    return once(store, args, context);\n  }',
    why: 'after its session is evicted, a completed request is executed again',
  },
  {
    name: 'eviction by local order',
    file: SESSIONS,
    replace: 'for (const session of this.#table.values()) {',
    by: 'for (const session of [...this.#table.values()].toSorted(() => Math.random() - 0.5)) {',
    why: 'replicas evict different sessions, so one refuses a request that another accepts',
  },
  {
    name: 'session not moved up when it is named',
    file: SESSIONS,
    replace: '    this.#table.delete(id);\n    this.#table.set(id, session);\n    return session;',
    by: '    return session;',
    why: 'a replica restored from a snapshot may order its sessions differently from the others',
  },
  {
    name: 'sessions left out of what is restored',
    file: 'src/storage/snapshot/format/sessions-section.ts',
    replace: '  restorer.restoreSessions(sessions);',
    by: '',
    why: 'a retry after a snapshot was installed is refused, or executed twice',
    seenBy: {
      file: 'src/storage/snapshot/format/sessions-section.test.ts',
      name: 'sessions come back from their chunks as they were, in their order',
    },
  },
];
