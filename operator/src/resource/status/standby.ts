/** The role of a cluster that has a standby or is one, and the requests to change that role. */
import {
  choice,
  integer,
  optional,
  record,
  required,
  text,
  time,
  type ValueOf,
} from '../schema/description.ts';
import { MESSAGE } from './message.ts';

const AMOUNT = { min: 0, max: Number.MAX_SAFE_INTEGER };

export const ROLE_NAMES = {
  primary: 'Primary',
  giving: 'Giving',
  standby: 'Standby',
  fenced: 'Fenced',
} as const;

const REQUEST_FIELDS = {
  request: required(text("The annotation's value.", { charactersMax: 128 })),
  phase: required(
    choice('The state of the request. A failed request is never retried.', [
      'Running',
      'Completed',
      'Failed',
    ]),
  ),
  message: required(MESSAGE),
};

export const STANDBY_STATUS = record('The role of the cluster, as its leader last reported it.', {
  role: required(
    choice(
      'Only a Primary accepts writes. Giving means that the data is frozen for a switchover, and Fenced that the standby was promoted by force.',
      Object.values(ROLE_NAMES),
    ),
  ),
  lineage: required(
    text('The id of the cluster in which the data originated. A primary and its standby share it.', {
      charactersMax: 32,
    }),
  ),
  primary: optional(text('The id of the cluster that this standby follows.', { charactersMax: 32 })),
  lag: optional(
    record(
      'How far this standby is behind. It is updated when it changes by 10%, but at most twice a minute.',
      {
        seconds: required(integer('The lag, rounded down.', AMOUNT)),
        text: required(text('The human-readable lag, such as <1s or 12m.', { charactersMax: 32 })),
        time: required(time('When the leader reported it.')),
      },
    ),
  ),
  token: required(
    text(
      'The part after the slash in the annotations paxoskv.dev/switchover and paxoskv.dev/promote. It changes with every request and every change of the role, so an annotation acts only once.',
      { charactersMax: 64 },
    ),
  ),
  switchover: optional(
    record('The last request with the annotation paxoskv.dev/switchover.', {
      ...REQUEST_FIELDS,
      number: required(integer('The number of the switchover in the history of the data.', AMOUNT)),
    }),
  ),
  promotion: optional(record('The last request with the annotation paxoskv.dev/promote.', REQUEST_FIELDS)),
  ignoredRequest: optional({ ...MESSAGE, meaning: 'Why one of these annotations has no effect.' }),
  completeThrough: optional(
    time(
      'After a forced promotion of this cluster, the time up to which it has all writes of the former primary.',
    ),
  ),
});

export type StandbyStatus = ValueOf<typeof STANDBY_STATUS>;
export type RoleRequest = NonNullable<StandbyStatus['promotion']>;

export function lagText(seconds: number): string {
  if (seconds < 1) return '<1s';
  if (seconds < 120) return `${Math.floor(seconds)}s`;
  return seconds < 7_200 ? `${Math.floor(seconds / 60)}m` : `${Math.floor(seconds / 3_600)}h`;
}
