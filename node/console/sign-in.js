/** Prompts for the cluster secret or the client password. */
import { make } from './elements.js';
import { remember } from './session.js';

/** @import {SecretKind} from './session.js' */

/**
 * Creates the form. `done` is called after the entered secret has been stored.
 * @param {SecretKind} kind
 * @param {boolean} wasTried
 * @param {() => void} done
 */
export function signInForm(kind, wasTried, done) {
  const input = /** @type {HTMLInputElement} */ (
    make('input', { type: 'password', autocomplete: 'off', required: '', name: 'secret' })
  );
  const reason = wasTried ? `This ${kind} is not valid.` : '';
  const form = make(
    'form',
    {},
    make('p', {}, EXPLANATIONS[kind]),
    make('p.problem', { role: 'alert' }, reason),
    make(
      'div.row',
      {},
      make('label', {}, make('span', {}, `The ${kind}`), input),
      make('button.main', { type: 'submit' }, 'Sign in'),
    ),
  );
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    if (input.value === '') return;
    remember(kind, input.value);
    done();
  });
  return { form, input };
}

const EXPLANATIONS = {
  'cluster secret':
    'Enter the cluster secret, from the file given as --cluster-secret-file. The browser forgets it when you close this tab.',
  password: 'Enter the client password. The browser forgets it when you close this tab.',
};
