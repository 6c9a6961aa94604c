// Rewords the API's errors for a form, which shows neither IDs nor the names of JSON fields. The
// result is only displayed, so an unknown wording does no harm.
import {localTime} from '../core/elements.js';

/** Phrases whose sentence names the object in another way too. @type {[RegExp, string][]} */
const idPhrases = [
  [/\bnet-\d+ \(([\da-f.:]+\/\d+)\)/g, '$1'],
  [/: alloc-\d+ holds it|, after the end of alloc-\d+| by res-\d+/g, ''],
  [/: alloc-\d+ uses it for/, ' at'],
  [/\bres-\d+, which reserves/, 'the reservation'],
  [/(already exists[^:;]*?) as [a-z]+-\d+/, '$1'],
  [/ not found(?: in net-\d+)?: [a-z]+-\d+$/, ' not found. Someone else may have deleted it.']];

/** @type {Record<string, string>} */
const nouns = {alloc: 'the allocation', res: 'the reservation', net: 'the network'};

/**
 * @param {import('../core/api.js').Refusal} error
 * @param {import('./controls.js').Control[]} controls of the form
 */
export function errorText({message, status}, controls) {
  const isTyped = (/** @type {string} */ word) => controls.some(({get}) => get().includes(word));
  // Quotation marks and parentheses hold people's own words, which may look like an ID.
  const text = idPhrases.reduce((rest, [from, to]) => rest.replace(from, to), message).replace(
      /"[^"]*"|\([^)]*\)|(^| )((alloc|res|net)-\d+)(?=[ ,:;]|$)/g,
      (all, space, id, kind) => (!id || isTyped(id) ? all : space + nouns[kind]));
  if (status !== 400) return text.replace(/\b\d{4}-\d\d-\d\dT[\d:.]+Z/g, localTime);
  // A field is the subject of "must", or has an underscore in its name.
  return text.replace(/"([\w.]+)"(?= must )|^(\w+)(?= must )|"[^"]*"|\b([a-z]+(?:_[a-z]+)+)\b/g,
      (all, quoted, bare, other) => {
        const name = quoted ?? bare ?? other;
        const label = controls.find(({field}) =>
          [name, `metadata.${name}`].includes(field.name))?.field.label;
        if (label) return `"${label}"`;
        return name?.includes('_') && !isTyped(name) ? name.replaceAll('_', ' ') : all;
      });
}
