// What a dialog does if someone else has changed the objects that it shows: it writes nothing,
// and describes the change. The next confirmation applies to the changed objects.
import {Refusal, read, screenOf} from '../core/api.js';
import {attributeName} from '../core/custom-fields.js';
import {localTime} from '../core/elements.js';

const namedMax = 5;
const valueLengthMax = 60;
const compared = ['cidr', 'start', 'end', 'vid', 'group', 'hostname', 'name', 'description',
  'reason', 'owner', 'comments', 'status', 'gateway', 'tags', 'expires_at', 'label', 'type',
  'required', 'choices', 'default'];

/**
 * @typedef {import('./dialogs.js').Once} Once
 * @typedef {Record<string, any>} Stored any object of the API that has a `revision`
 */

/** Returns a text such as "10.0.0.5 (web)". @param {Stored} one */
export function titleOf(one) {
  const place = one.cidr ?? one.ip ?? one.start ?? (one.vid && `VLAN ${one.vid}`);
  const name = one.hostname || one.name || one.key || one.description || one.reason;
  return place && name ? `${place} (${name})` : place || name;
}

/** @param {Stored} one @returns {Record<string, string>} */
const valuesOf = (one) => Object.fromEntries([
  ...compared.map((name) => [name, name === 'expires_at' && one[name] ? localTime(one[name]) :
    [one[name] ?? ''].flat().join(', ')]),
  ...Object.entries(one.metadata ?? {}).map(([key, value]) => [`metadata.${key}`, value])]);

const shortened = (text = '') =>
  (text.length > valueLengthMax ? `${text.slice(0, valueLengthMax)}…` : text || '(empty)');

/** Returns a sentence about the edit of an object. @param {Stored} before @param {Stored} after */
export function editText(before, after) {
  const [old, now] = [valuesOf(before), valuesOf(after)];
  const names = Object.keys({...old, ...now}).filter((name) => old[name] !== now[name]);
  const parts = names.map((name) =>
    `${attributeName(undefined, name)} ${shortened(old[name])} → ${shortened(now[name])}`);
  return `${titleOf(before)} was edited${parts.length > 0 ? `: ${parts.join('; ')}` : ''}.`;
}

/** Joins the first sentences, and counts the others. @param {string[]} changes */
export const summaryOf = (changes) => [...changes.slice(0, namedMax),
  ...(changes.length > namedMax ? [`There are ${changes.length - namedMax} more changes.`] : [])]
    .join(' ');

/** Returns the error that describes the changes. @param {string[]} changes */
export const changeNotice = (changes) => new Refusal(409, 'PRECONDITION_FAILED',
    `Nothing was changed, because someone else made a change first. ${summaryOf(changes)} ` +
    'If you still want to continue, confirm again.');

/**
 * Returns a function that gives a write the `If-Match` of the object that the user has seen.
 * @param {string} path from which the object can be read
 * @param {Stored} shown
 */
export function ifUnchanged(path, shown) {
  /**
   * @template Result
   * @param {Once} once
   * @param {(once: Once) => Promise<Result>} send
   */
  return async (once, send) => {
    try {
      return await send({...once, etag: `"${shown.revision}"`});
    } catch (error) {
      if (!(error instanceof Refusal) || error.status !== 412) throw error;
      const before = shown;
      shown = (await read(path)).data;
      once.redraw();
      throw changeNotice([editText(before, shown)]);
    }
  };
}

/**
 * Opens the dialog that confirms one request for an object that the user has seen.
 * @param {string} title @param {string} button @param {string} path of the object
 * @param {Stored} shown
 * @param {{text: string, said: () => string, isReady?: () => boolean,
 *   fields?: import('./dialogs.js').Field[],
 *   requestOf?: (values: import('./dialogs.js').Values) => import('./dialogs.js').Request}} options
 *   The default request deletes the object.
 */
export async function confirmChange(title, button, path, shown,
    {fields = [], requestOf = () => ['DELETE', path], ...options}) {
  const {ask, reviewedWrite, triedPreview} = await screenOf('forms/dialogs');
  const guarded = ifUnchanged(path, shown);
  // A dialog that is not ready says why.
  const preview = options.isReady?.() === false ? undefined : await triedPreview(requestOf);
  return ask(title, button, fields, (values, once) => {
    const [method, target, body] = requestOf(values);
    return guarded(once, (checked) => reviewedWrite(method, target, body, checked));
  }, {...options, preview, isDanger: true});
}

/**
 * For a write that takes no `If-Match`, returns a function to call immediately before it. That
 * function returns the versions that the user has seen, or throws if an object has been edited.
 * @template {Stored} Item
 * @param {string} list the path below which the objects can be read by their IDs
 * @param {Item[]} shown
 * @returns {(once: Once) => Promise<Item[]>}
 */
export function editCheck(list, shown) {
  return async (once) => {
    if (once.isRepeat) return shown; // The first attempt may have ended the objects.
    const before = shown;
    shown = await Promise.all(before.map(async ({id}) => (await read(`${list}/${id}`)).data));
    const changes = before.flatMap(
        (one, i) => (one.revision === shown[i].revision ? [] : editText(one, shown[i])));
    if (changes.length === 0) return shown;
    once.redraw();
    throw changeNotice(changes);
  };
}
