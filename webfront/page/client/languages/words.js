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

/** compare orders names as the user's language does, and Desk 2 before Desk 10. */
export const { compare } = new Intl.Collator(locales, { numeric: true });

// Letters that the server's search takes for others: Greek, Cyrillic, Hebrew, Arabic and Persian ones.
const variants = new Map(
  [
    "ςσ ґг",
    "\u05da\u05db \u05dd\u05de \u05df\u05e0 \u05e3\u05e4 \u05e5\u05e6",
    "\u0671\u0627 \u0649\u064a \u06cc\u064a \u06d2\u064a \u0629\u0647 \u06c1\u0647 \u06d5\u0647 \u06a9\u0643",
  ]
    .flatMap((pairs) => pairs.split(" "))
    .map((pair) => [pair[0], pair.slice(1)]),
);

// Each word has a text in ASCII, and then the characters that the search takes for it.
const asciiForms = [
  `"«»“”„❝❞❮❯\u05f4 '‘’‚‛′‵‹›❛❜ʼ\u05f3 %⁒ (❨❪ ((⸨ )❩❫ ))⸩ *⁎ -‐‒–— /⁄ ;⁏ <❬❰ >❭❱ [⁅❲ ]⁆❳ ^‸ {❴ }❵ ~⁓`,
  "0⓿ 1⓵❶➀➊ 2⓶❷➁➋ 3⓷❸➂➌ 4⓸❹➃➍ 5⓹❺➄➎ 6⓺❻➅➏ 7⓻❼➆➐ 8⓼❽➇➑ 9⓽❾➈➒ 10⓾❿➉➓ 11⓫ 12⓬ 13⓭ 14⓮ 15⓯ 16⓰ 17⓱ 18⓲ 19⓳ 20⓴",
  "aɐəɚᴀᶏᶕⱥ aaꜳ aeæᴁᴂ aoꜵ auꜷ avꜹꜻ ayꜽ bƀƃɓʙᴃᵬᶀ cƈȼɕʗᴄↄꜿ dðđƌȡɖɗᴅᴆᵭᶁᶑꝺ dbȸ dzʣʥ eǝɇɘɛɜɝɞʚᴇᴈᶒᶓᶔⱸⱻ fƒᵮᶂꜰꝼꟻ",
  "gǥɠɡɢʛᵷᵹᶃꝿ hħɥɦʜʮʯⱨⱶ hvƕ iıɨɩɪᴉᵻᵼᶖꟾ jȷɉɟʄʝᴊ kƙʞᴋᶄⱪꝁꝃꝅ lłƚȴɫɬɭʟᴌᶅⱡꝇꝉꞁ llỻ lsʪ lzʫ mɯɰɱᴍᵯᶆꟽꟿ nŋƞȵɲɳɴᴎᵰᶇ",
  "oøɔɵᴏᴐᴖᴗᶗⱺꝋꝍ oeœɶᴔ ooꝏ ouȣᴕ pƥᴘᵱᵽᶈꝑꝓꝕꟼ qĸɋʠꝗꝙ qpȹ rɍɼɽɾɿʀʁᴙᴚᵲᵳᶉꝛꞃ sȿʂᵴᶊẜẝꜱꞅ ssß tŧƫƭȶʇʈᴛᵵⱦꞇ tcʨ thþᵺꝧ",
  "tsʦ tzꜩ uʉᴜᵾᶙ ueᵫ vʋʌᴠᶌỽⱱⱴꝟꝩ vyꝡ wƿʍᴡⱳ xᶍ yƴɏʎʏỿ zƶȝȥɀʐʑᴢᵶᶎⱬꝣ",
].join(" ");
for (const [, ascii, others] of asciiForms.matchAll(/([!-~]+)(\S+)/gu)) {
  [...others].forEach((other) => variants.set(other, ascii));
}

/** @param {string} c @returns a digit of any script in ASCII, and other characters as they are */
function asciiDigit(c) {
  let place = 0; // Unicode has digits in rows from 0 to 9
  while (/\p{Nd}/u.test(String.fromCodePoint((c.codePointAt(0) ?? 0) - place))) {
    place++;
  }
  return place > 0 ? String((place - 1) % 10) : c;
}

/**
 * fold returns a text without case, accents and the usual variants of letters, to compare what users type.
 * @param {string} s
 */
export const fold = (s) =>
  s
    .normalize("NFKD")
    .toLowerCase()
    .replace(/[\p{Mn}\p{Cf}\p{Default_Ignorable_Code_Point}\p{Emoji_Modifier}\u0640]/gu, "")
    .replace(/[ァ-ヶ]/gu, (c) => String.fromCharCode(c.charCodeAt(0) - 0x60))
    .replace(/\P{ASCII}/gu, (c) => variants.get(c) ?? asciiDigit(c));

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
