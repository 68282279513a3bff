// What the server says about the operators of a search, in the user's language.

import { say } from "../languages/words.js";

/**
 * queryAdvice translates an explanation by the first known part that it has. One that it does not know stays as it is.
 * @param {string} explanation
 */
export function queryAdvice(explanation) {
  const [operator] = explanation.split(" ");
  const maximum = explanation.match(/maximum is (\d+)/u)?.[1] ?? "";
  const known = [
    ["NOT only narrows", say("NOT only narrows a search. Add a word that the messages must have.")],
    ["all words are in capitals", say("To exclude a word with NOT, write the other words in lower case.")],
    ["whole search", say("Filters such as from: apply to the whole search. Use them without OR, NOT or brackets.")],
    ["words to find; the", say("A search can have at most {0} words or phrases.", maximum)],
    ["the maximum is", say("This search is too long, or has too many brackets.")],
    ["only round brackets", say("Only round brackets group words.")],
    ["bracket", say("A bracket is missing, or has no word in it.")],
    ["quotation mark", say("A quotation mark is missing.")],
    ["is not an operator", say("{0} is not an operator. Use AND, OR or NOT.", operator)],
    ["needs a word", say("A word is missing beside {0}.", operator)],
    ["invisible character", say("Type a space before and after AND, OR and NOT.")],
    ["in a phrase are no wildcards", say("A phrase has no wildcards. Write its words in full.")],
    ["only in capitals", say("AND, OR and NOT are operators only in capitals.")],
    [
      "searched for as text",
      say("Signs such as - and * are searched for as text. Combine words with AND, OR and NOT."),
    ],
  ];
  return known.find(([part]) => explanation.includes(part))?.[1] ?? explanation;
}
