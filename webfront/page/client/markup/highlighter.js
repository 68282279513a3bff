// Cuts code into tokens with highlight.js. The files hljs-*.min.js are from the npm package @highlightjs/cdn-assets
// 11.13.0 (folder es), unchanged but for a first line that turns the type checker off. Their licence is hljs-LICENSE.txt.

import dockerfile from "./hljs-dockerfile.min.js";
import library from "./hljs-common.min.js";
import powershell from "./hljs-powershell.min.js";

/** @typedef {{text: string, kind: string}} Token kind names a colour of colours.css; empty for plain text */

const hljs = /** @type {any} */ (library);
hljs.registerLanguage("dockerfile", dockerfile);
hljs.registerLanguage("powershell", powershell);

const mostTokens = 20_000; // more would slow the page down

/** The scopes of highlight.js for each colour. */
const scopes = {
  keyword: ["keyword", "doctag", "template-tag", "name", "selector-tag"],
  string: ["string", "regexp", "link", "code"],
  constant: ["number", "literal", "attr", "attribute", "symbol", "bullet", "meta"],
  title: ["title", "section", "selector-id", "selector-class"],
  type: ["type", "built_in", "variable", "template-variable"],
  comment: ["comment", "quote"],
  added: ["addition"],
  removed: ["deletion"],
  "": ["subst"],
};
const kinds = new Map(Object.entries(scopes).flatMap(([kind, names]) => names.map((name) => ["hljs-" + name, kind])));

/** @type {Record<string, string>} */
const entities = { "&amp;": "&", "&lt;": "<", "&gt;": ">", "&quot;": '"', "&#x27;": "'" };

/**
 * tokenize reads the HTML of highlight.js, which consists of spans and escaped text.
 * @param {string} code @param {string} language @returns {Token[] | null} null: unknown language, or too many tokens
 */
export function tokenize(code, language) {
  if (!hljs.getLanguage(language)) {
    return null;
  }
  const html = hljs.highlight(code, { language, ignoreIllegals: true }).value;
  const open = [""];
  const tokens = [];
  for (const [, scope, escaped] of html.matchAll(/<span class="([^" ]*)[^>]*>|<\/span>|([^<]+)/gu)) {
    const kind = open[open.length - 1];
    if (escaped) {
      tokens.push({ kind, text: escaped.replace(/&[#\w]+;/gu, (/** @type {string} */ entity) => entities[entity]) });
    } else if (scope === undefined) {
      open.pop();
    } else {
      open.push(kinds.get(scope) ?? kind);
    }
  }
  return tokens.length <= mostTokens ? tokens : null;
}
