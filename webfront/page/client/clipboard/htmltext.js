// Reads the texts and the attributes of HTML source.

const attributes = /([^\s=]+)(?:\s*=\s*(?:"([^"]*)"?|'([^']*)'?|(\S*)))?/gu;
const entities = new Map(Object.entries({ amp: "&", lt: "<", gt: ">", quot: '"', apos: "'", nbsp: " " }));

/** @param {string} html @returns {string} the text with characters in the place of their references */
export function decode(html) {
  return html.replace(/&(?:#(\d{1,7}|x[\da-f]{1,6})|([a-z]{2,4}));/giu, (all, number, name) => {
    const code = Number("0" + number);
    return code <= 0x10ffff ? String.fromCodePoint(code) : (entities.get(name) ?? all);
  });
}

/** @param {string} source of the attributes of a tag @param {string} name */
export function attribute(source, name) {
  for (const [, key, double, single, bare] of source.matchAll(attributes)) {
    if (key.toLowerCase() === name) {
      return decode(double ?? single ?? bare ?? "");
    }
  }
  return "";
}
