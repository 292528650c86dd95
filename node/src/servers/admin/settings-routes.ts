/**
 * `/v1/settings` reads and changes the settings of `CONFIG SET`. `PUT /v1/settings/managed` replaces those
 * that are managed from outside, as by the operator.
 */
import type { Express } from 'express';
import { catchUp } from '../replica-as-user.ts';
import type { Observer } from '../../events/replica-events.ts';
import { failed, refused } from '../http/transport/problem.ts';
import { onlyMethods } from '../http/transport/routes.ts';
import type { SettingsMode } from '../../kv/commands/internal/settings.ts';
import { QUOTA_SETTING } from '../../kv/state/eviction-settings.ts';
import { managedSettingsOf } from '../../kv/state/managed-settings.ts';
import { settingNamesOf, settingOf } from '../../kv/state/settings.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { ErrorReply } from '../../../lib/redis/reply.ts';
import { Failure, type ReplicaApi } from '../../replica/replica-api.ts';
import {
  addChangeRoute,
  type ChangeAnswer,
  type ChangeRoute,
  logChange,
  sendAnswer,
} from './change-route.ts';
import { parseManagedSettings, parseSettingChanges } from './request-body.ts';

export const SETTING_ROUTES: readonly ChangeRoute[] = [
  {
    method: 'post',
    path: '/v1/settings',
    async apply(replica, body) {
      const { settings, force } = parseSettingChanges(body);
      return await change(replica, force ? 'force' : 'set', settings);
    },
  },
  {
    method: 'put',
    path: '/v1/settings/managed',
    apply: async (replica, body) => await change(replica, 'manage', parseManagedSettings(body)),
  },
];

export function addSettingsRoutes(
  routes: Express,
  replica: ReplicaApi,
  observer: Observer | undefined,
): void {
  for (const route of SETTING_ROUTES) addChangeRoute(routes, route, replica, observer);
  routes
    .route('/v1/settings')
    .get((_request, response) => {
      catchUp(replica, 'read', (failure) =>
        sendAnswer(response, failure === undefined ? allSettings(replica) : failed(failure)),
      );
    })
    .all(onlyMethods('GET', 'HEAD', 'POST'));
  routes.all('/v1/settings/managed', onlyMethods('PUT'));
}

async function change(
  replica: ReplicaApi,
  mode: SettingsMode,
  settings: ReadonlyMap<string, string>,
): Promise<ChangeAnswer> {
  const outcome = await logChange(replica, INTERNAL.settings, [mode, ...[...settings].flat()]);
  if (outcome instanceof Failure) return failed(outcome);
  return outcome instanceof ErrorReply ? refused(outcome) : allSettings(replica);
}

function allSettings(replica: ReplicaApi): ChangeAnswer {
  const names = settingNamesOf(replica.definitions).toSorted();
  return { json: { settings: names.map((name) => describe(replica, name)) } };
}

function describe(replica: ReplicaApi, name: string): Record<string, string> {
  const { definitions } = replica;
  const value = settingOf(definitions, name);
  if (managedSettingsOf(definitions).has(name)) return { name, value, source: 'managed' };
  if (definitions.get('setting', name) !== undefined) return { name, value, source: 'set' };
  if (name !== QUOTA_SETTING) return { name, value, source: 'default' };
  const bytes = replica.status().data.configuredQuotaBytes;
  return { name, value: String(bytes), source: bytes === 0 ? 'default' : 'flag' };
}
