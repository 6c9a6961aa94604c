// Shortens the sentences of audit entries for display. The hash chain covers these sentences, so
// their wording is fixed. No other file of the web UI may depend on it.

/** Removes the ID of a restored object. @param {string} details */
export const withoutNewId = (details) => details.replace(/ as [a-z]+-\d+$/, '');

/** Returns the name of the host in the release of a move. @param {string} details */
export const movedHolder = (details) => /^\S+ \S+ in \S+ \(.*?\) for (.*)$/.exec(details)?.[1];

/** Removes the ID from the release of a move. @param {string} details */
export const withoutSuccessor = (details) => details.replace(/ \(moved to alloc-\d+\)/, '');

/** Removes the network of an address and the domain of its hostname. @param {string} details */
export const briefAllocation = (details) => details.replace(/ in [\da-f.:]+\/\d+/, '')
    .replace(/( for [\w-]+)(\.[a-z][\w-]*){2,}(?=$|:)/i, '$1');

/** Removes the names of the fields that an update has changed. @param {string} details */
export const withoutFields = (details) =>
  details.replace(/: [a-z_, ]+(\(imported( from a zone)?\))?$/, '');
