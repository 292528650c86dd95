import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import type { TlsSettings } from './tls-settings.ts';
import { chooseTls } from './tls-transition.ts';

type Mode = 'off' | 'both' | 'only';
const MODES: readonly Mode[] = ['off', 'both', 'only'];

/** `source` is the template that the StatefulSet controller has observed, from which it creates pods. */
interface State {
  readonly template: Mode;
  readonly source: Mode;
  /** Null stands for a pod that has been deleted and not yet created again. */
  readonly pods: readonly (Mode | null)[];
}

function settingsOf(mode: Mode): TlsSettings | undefined {
  if (mode === 'off') return undefined;
  return { secretName: 'mine', clientAuthoritySecretName: undefined, allowPlaintext: mode === 'both' };
}

/** The operator acts on a StatefulSet whose template has been observed. */
function reconciled(state: State, wanted: Mode): State {
  const { template, source, pods } = state;
  if (source !== template) return state;
  const { settings } = chooseTls({
    wanted: settingsOf(wanted),
    template: settingsOf(template),
    pods: pods.filter((pod) => pod !== null).map(settingsOf),
    isComplete: !pods.includes(null),
    certificateObstacle: undefined,
  });
  return { ...state, template: settings === undefined ? 'off' : settings.allowPlaintext ? 'both' : 'only' };
}

function reachableStates(): State[] {
  const start: State = { template: 'off', source: 'off', pods: ['off', 'off', 'off'] };
  const states = new Map([[JSON.stringify(start), start]]);
  for (const state of states.values()) {
    const next = [
      ...MODES.map((wanted) => reconciled(state, wanted)),
      { ...state, source: state.template },
      ...state.pods.map((pod, index) => ({
        ...state,
        pods: state.pods.with(index, pod === null ? state.source : null),
      })),
    ];
    for (const each of next) states.set(JSON.stringify(each), each);
  }
  return [...states.values()];
}

suite('chooseTls(), for every order of changes to the spec and restarts of pods', () => {
  const states = reachableStates();

  test('never lets a pod without TLS run beside one that requires it', () => {
    assert.ok(states.some(({ pods }) => pods.every((pod) => pod === 'only')));
    for (const state of states)
      assert.ok(!state.pods.includes('off') || !state.pods.includes('only'), JSON.stringify(state));
  });

  test('reaches any spec within three rolling restarts', () => {
    for (const start of states)
      for (const wanted of MODES) {
        let state = start;
        for (let rolls = 0; rolls < 3; rolls += 1) {
          const { template } = reconciled(state, wanted);
          state = { template, source: template, pods: state.pods.map(() => template) };
        }
        assert.equal(state.template, wanted, JSON.stringify(start));
      }
  });
});
