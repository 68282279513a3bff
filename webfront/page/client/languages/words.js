// The words of the page in the user's language. The English text is the key; what has no translation stays English.

/** @type {Record<string, string>} */
let words = {};

// The language that the user has chosen, as account.js keeps it, goes first: with the browser's region, if that has the language.
const chosen = globalThis.localStorage?.["parley language"];
/** @type {readonly string[]} */
const languages = chosen ? [...navigator.languages.filter((l) => l.startsWith(chosen + "-")), chosen, ...navigator.languages] : navigator.languages;

/** locales are the user's languages, for dates and times. Some systems name one that is no language, such as C. */
export const locales = languages.filter((l) => {
  try {
    return Intl.DateTimeFormat.supportedLocalesOf(l).length > 0;
  } catch {
    return false;
  }
});

/** compare orders names as the user's language does. */
export const { compare } = new Intl.Collator(locales);

// Letters that the server's search takes for others: Latin, Greek and Cyrillic ones, Hebrew final forms, and Arabic and Persian ones.
const variants = new Map(
  [
    "ßss æae œoe þth øo łl đd ðd ħh ıi ’' ςσ ґг",
    "\u05da\u05db \u05dd\u05de \u05df\u05e0 \u05e3\u05e4 \u05e5\u05e6",
    "\u0671\u0627 \u0649\u064a \u06cc\u064a \u06d2\u064a \u0629\u0647 \u06c1\u0647 \u06d5\u0647 \u06a9\u0643",
  ]
    .flatMap((pairs) => pairs.split(" "))
    .map((pair) => [pair[0], pair.slice(1)]),
);

/**
 * fold returns a text without case, accents and the usual variants of letters, to compare what users type.
 * @param {string} s
 */
export const fold = (s) =>
  s
    .normalize("NFKD")
    .toLowerCase()
    .replace(/[\p{Mn}\p{Cf}\p{Default_Ignorable_Code_Point}\u0640]/gu, "")
    .replace(/[ァ-ヶ]/gu, (c) => String.fromCharCode(c.charCodeAt(0) - 0x60))
    .replace(/\P{ASCII}/gu, (c) => variants.get(c) ?? c);

const right = ["ar", "fa", "he", "ur"]; // written from right to left

/** speak loads the first of the user's languages that the page knows. */
export async function speak() {
  const wanted = languages.map((l) => l.split("-")[0].toLowerCase()).find((l) => ["en", "de", "ar"].includes(l)) ?? "en";
  if (wanted !== "en") {
    words = (await import("./" + wanted + ".js")).words;
  }
  document.documentElement.lang = wanted;
  document.documentElement.dir = right.includes(wanted) ? "rtl" : "ltr";
}

/**
 * say returns a text of the page in the user's language, with values in the places {0}, {1} and so on.
 * @param {string} text
 * @param {...(string | number)} values
 */
export const say = (text, ...values) => (words[text] ?? text).replace(/\{(\d)\}/gu, (_, n) => String(values[n]));
