// Takes out of the server's texts what helps only on a terminal: commands, options, offsets and revisions.

/** Names are in quotation marks, and stay as they are. */
const quotedName = /"(?:[^"\\]|\\.)*"/gu;

/** The console has no page for these commands, so it names them, unless they have an option. */
const serverCommand = /`(parley (?:pool|backup|config|feed|projection)\b(?:(?! --)[^`])*)`/gu;

const forTerminal = /`parley |(?:^|[ (])--[a-z]/u;

/** A clause ends at a full stop or a semicolon, or at a colon before advice. */
const endOfClause = /(?<=[.;]) |(?<=:) (?=(?:run|see|use|add|raise|leave out) |`)/u;

/** @param {string} text without names @returns {string} */
function withoutAdvice(text) {
  const [fact, ...further] = text
    .replace(/ \((?:rule \w+|newest offsets: [\d,]+|[^()]*(?:`parley |--[a-z])[^()]*)\)| in revision \d+/gu, "")
    .replace(/(?<=cannot deliver) events \d+ to \d+ with the adapter [\w-]+/gu, "")
    .replace(/(?<= )(\/\S+): [a-z]+ \1\S*(?=: )/gu, "$1") // a system call repeats its path
    .replace(/since revision \d+, which you have read/u, "meanwhile")
    .replace(/, as in --\S+ \S+|; an administrator can change that with `.*/gu, "")
    .replace(/with `parley [^`]*`, or (?=under )/u, "")
    .replace(serverCommand, "“$1”")
    .replace(/`[^`]*`/gu, (code) => (code.startsWith("`parley ") ? "`parley `" : code))
    .split(endOfClause)
    .map((clause) => clause.replace(/,? with `parley `(?=[.;]?$)/u, ""));
  return [fact, ...further.filter((clause) => !forTerminal.test(clause))]
    .reduce((all, clause) => (/^[A-Z]/u.test(clause) ? all.replace(/[;:]$/u, ".") : all) + " " + clause)
    .replace(/[;:]$/u, "")
    .replaceAll("`parley `", "the command line")
    .replace(/`([^`]*)`/gu, "“$1”")
    .replace(/(?<=^|[ (“])--([a-z][a-z-]*)\b/gu, (_, option) => option.replaceAll("-", " "));
}

/** @param {string} text of the server @returns {string} its facts, and the advice that needs no terminal */
export function withoutCommands(text) {
  /** @type {string[]} */
  const names = [];
  const masked = text.replace(quotedName, (name) => `"${names.push(name) - 1}"`);
  return withoutAdvice(masked).replace(/"(\d+)"/gu, (_, i) => names[i]);
}
