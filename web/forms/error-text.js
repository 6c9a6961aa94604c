// Rewords the API's errors for a form, which shows labels instead of the names of JSON fields. The
// result is only displayed, so an unknown wording does no harm.
import {screenOf} from '../core/api.js';
import {attributeName} from '../core/custom-fields.js';
import {counted, duration} from '../core/elements.js';

await screenOf('core/names'); // Errors need it even if the server has become unavailable.

const daySeconds = 86_400;
/** The fields that the API counts in seconds. */
const durations = ['ttl', 'quarantine_seconds'];

/**
 * Converts the limits of a duration to the unit of its input.
 * @param {string} text
 * @param {boolean} isInDays whether the input takes a number of days
 */
const withUnits = (text, isInDays) => text.replace(
    /(?<=at most |at least |from |\d to )(\d+)(?: seconds)?\b/g, (_, digits) =>
      (!isInDays ? duration(Number(digits)) : digits === '1' ? digits :
        counted(Math.floor(Number(digits) / daySeconds), 'day')));

/**
 * @param {import('../core/api.js').Refusal} error
 * @param {import('./controls.js').Control[]} controls of the form
 */
export function errorText({message, status, problem}, controls) {
  if (status !== 400) return message;
  const isTyped = (/** @type {string} */ word) => controls.some(({get}) => get().includes(word));
  const fieldOf = (/** @type {string} */ name) => controls.find(({field}) =>
    [name, `metadata.${name}`].includes(field.member ?? field.name))?.field;
  const refused = problem.field ?? message.split(' ')[0];
  const text = durations.includes(refused) ?
    withUnits(message, fieldOf(refused)?.type === 'number') : message;
  // A field is the subject of "must", or has an underscore in its name.
  return text.replace(/"([\w.]+)"(?= must )|^(\w+)(?= must )|"[^"]*"|\b([a-z]+(?:_[a-z]+)+)\b/g,
      (all, quoted, bare, other) => {
        const name = quoted ?? bare ?? other;
        if (!name) return all;
        const label = fieldOf(name)?.label;
        if (label) return `"${label}"`;
        return name === refused || (name.includes('_') && !isTyped(name)) ?
          attributeName(undefined, name) : all;
      });
}
