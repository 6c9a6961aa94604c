// Asks the server which site, tenant and VLAN a write would join or create, and words the response
// for the sites and tenants of a form.
import {Refusal, read} from '../core/api.js';
import {make} from '../core/elements.js';

/** @typedef {import('./controls.js').Choose} Choose */

/**
 * Returns null if a request is refused, for example because the input is invalid.
 * @param {unknown} error
 */
export function silently(error) {
  if (!(error instanceof Refusal)) throw error;
  return null;
}

/**
 * Returns what a write would join or create, or null if the server does not say.
 * @param {Record<string, string | number | null | undefined>} keys those that the write sends. A
 *   null stands for a key that it removes.
 * @returns {Promise<Api.Placement | null>}
 */
export function lookUp(keys) {
  const query = new URLSearchParams(Object.entries(keys).flatMap(
      ([key, value]) => (value === undefined ? [] : [[key, String(value ?? '')]])));
  return read(`placement?${query}`).then(({data}) => data, silently);
}

/**
 * Returns the sentence for something that was not found. A token that is limited to VRFs cannot
 * tell whether it exists.
 * @param {string} what
 * @param {string} result
 */
export const creates = (what, result) =>
  `Creates ${what}${result === 'unknown' ? ', unless it exists outside your VRFs' : ''}.`;

/** @param {string} text @param {() => void} onclick */
export const choiceButton = (text, onclick) =>
  make('button', {type: 'button', class: 'link', onclick}, text);

/**
 * Says whether an object joins or creates its site and its tenant.
 * @param {{site?: string, tenant?: string}} names
 * @param {Choose} [choose] is offered if an existing name is similar
 */
export async function labelOutcome({site, tenant}, choose) {
  const found = (site || tenant) &&
    await lookUp({site: site || undefined, tenant: tenant || undefined});
  return /** @type {const} */ (['site', 'tenant']).flatMap((kind) => {
    const label = found && found[kind];
    if (!label) return [];
    const [what, similar] = [`the ${kind} ${label.name}`, label.similar?.name];
    if (label.result === 'joins') return [make('p', {}, `Joins ${what}.`)];
    return [make('p', {class: 'creates'}, creates(what, label.result),
        similar && ` ${similar} has a similar name.`),
    similar && choose && choiceButton(`Join ${similar} instead`, () => choose(similar))];
  });
}
