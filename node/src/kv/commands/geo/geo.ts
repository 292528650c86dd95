/** Commands that add and look up members of a geospatial index: a sorted set with geohashes as scores. */
import { NULL_ARRAY, type Reply } from '../../../../lib/redis/reply.ts';
import { SortedSet } from '../../collections/sorted-set.ts';
import type { ScoredMember } from '../../collections/sorted/sorted-members.ts';
import { ArgumentReader, flag } from '../../declaration/argument-reader.ts';
import type { Command } from '../../declaration/command.ts';
import { command, type Run } from '../../declaration/declaration.ts';
import { keyAt } from '../../declaration/key-specs.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import { SYNTAX_ERROR } from '../../error-replies.ts';
import { addAll } from '../sorted-set/additions.ts';
import { distance } from '../../geo/geo-shape.ts';
import { distanceReply, placeReply, readPosition, unitArgument } from './geo-texts.ts';
import { geohashText, type Place, placeOf, scoreOf } from '../../geo/geohash.ts';

export const GEO_COMMANDS: readonly Command[] = [
  command({
    syntax: 'GEOADD key [NX|XX] [CH] (longitude latitude member) ...',
    summary: 'Add members to a geospatial index',
    group: 'geo',
    code: 448,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'RW update')],
    event: 'zadd',
    run(keyspace, args) {
      const reader = new ArgumentReader(args);
      const key = reader.next();
      const options = reader.leadingOptions(GEOADD_OPTIONS, GEOADD_RULES);
      if (reader.remaining === 0 || reader.remaining % 3 !== 0) return SYNTAX_ERROR;
      const entries: ScoredMember[] = [];
      while (reader.remaining > 0)
        entries.push({ score: scoreOf(readPosition(reader)), member: reader.next() });
      return addAll(keyspace, key, entries, options);
    },
  }),
  command({
    syntax: 'GEOPOS key [member ...]',
    summary: 'Return the coordinates of members',
    group: 'geo',
    code: 449,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: describeMembers(placeReply, NULL_ARRAY),
  }),
  command({
    syntax: 'GEOHASH key [member ...]',
    summary: 'Return the geohashes of members',
    group: 'geo',
    code: 450,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: describeMembers(geohashText, null),
  }),
  command({
    syntax: 'GEODIST key member1 member2 [M|KM|FT|MI]',
    summary: 'Return the distance between two members',
    group: 'geo',
    code: 451,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run(keyspace, args) {
      if (args.length > 4) return SYNTAX_ERROR;
      const [key, first, second, unit = 'm'] = args;
      const meters = unitArgument(unit);
      const set = new SortedSet(keyspace, key);
      const from = set.scoreOf(first);
      const to = set.scoreOf(second);
      if (from === undefined || to === undefined) return null;
      return distanceReply(distance(placeOf(from), placeOf(to)) / meters);
    },
  }),
];

const GEOADD_OPTIONS = { NX: flag, XX: flag, CH: flag };
const GEOADD_RULES = { exclusive: [['NX', 'XX']] } as const;

/** `absent` is the result for a member that does not exist. */
function describeMembers(describe: (place: Place) => Reply, absent: Reply): Run<Arguments<1>> {
  return (keyspace, [key, ...members]) => {
    const set = new SortedSet(keyspace, key);
    keyspace.chargeWork(members.length / 4);
    return members.map((member) => {
      const score = set.scoreOf(member);
      return score === undefined ? absent : describe(placeOf(score));
    });
  };
}
