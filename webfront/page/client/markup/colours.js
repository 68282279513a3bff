// Colours blocks of code when they come into view. A worker runs the highlighter, so that no code can hang the page.

import { el } from "../base/dom.js";

/**
 * @typedef {import("./highlighter.js").Token} Token
 * @typedef {{code: Element, language: string}} Job
 */

const timeLimit = 5000; // milliseconds for one block, which otherwise stays plain
const script = new URL("colourworker.js", import.meta.url).href;

// The page's policy lets only this rule name the worker.
const rule = /** @type {any} */ (window).trustedTypes?.createPolicy("colours", { createScriptURL: () => script });

/** @type {Promise<Worker | null> | null} */
let worker = null;
/** @type {Job[]} */
const waiting = [];
let working = false;

/** @returns {Promise<Worker | null>} a worker that has loaded the highlighter; null if that has failed */
function startWorker() {
  return new Promise((done) => {
    const started = new Worker(rule?.createScriptURL("") ?? script, { type: "module" });
    started.onmessage = () => done(started);
    started.onerror = () => done(null);
  });
}

/** @param {string} text @param {string} language @returns {Promise<Token[] | null>} null: it stays plain */
async function tokensOf(text, language) {
  worker ??= startWorker();
  const ready = await worker;
  if (!ready) {
    worker = null;
    return null;
  }
  return new Promise((done) => {
    const timer = setTimeout(() => {
      ready.terminate();
      worker = null;
      done(null);
    }, timeLimit);
    ready.onmessage = ({ data }) => {
      clearTimeout(timer);
      done(data);
    };
    ready.postMessage({ text, language });
  });
}

/** @param {Job} job */
async function colour({ code, language }) {
  const text = code.textContent ?? "";
  const tokens = await tokensOf(text, language);
  if (!tokens || tokens.map((token) => token.text).join("") !== text) {
    return;
  }
  // The words that a search has marked are elements, and stay as they are.
  const nodes = [...code.childNodes];
  const lengths = nodes.map((node) => node.textContent?.length ?? 0);
  cutTokens(tokens, lengths).forEach((part, i) => {
    if (nodes[i] instanceof Text) {
      nodes[i].replaceWith(draw(part));
    }
  });
}

/** @param {Token[]} tokens @param {number[]} lengths of the parts of their text @returns {Token[][]} for each part */
function cutTokens(tokens, lengths) {
  const rest = [...tokens].reverse();
  return lengths.map((length) => {
    const part = [];
    for (let missing = length; missing > 0; missing -= part[part.length - 1].text.length) {
      const { kind, text } = /** @type {Token} */ (rest.pop());
      part.push({ kind, text: text.slice(0, missing) });
      if (text.length > missing) {
        rest.push({ kind, text: text.slice(missing) });
      }
    }
    return part;
  });
}

/** @param {Token[]} tokens */
function draw(tokens) {
  const parts = new DocumentFragment();
  for (const { kind, text } of tokens) {
    parts.append(kind ? el("span", { class: "token-" + kind }, text) : text);
  }
  return parts;
}

async function colourWaiting() {
  if (working) {
    return;
  }
  working = true;
  for (let job = waiting.pop(); job; job = waiting.pop()) {
    await colour(job);
  }
  working = false;
}

const observer = new IntersectionObserver((entries) => {
  for (const { target, isIntersecting } of entries) {
    if (isIntersecting) {
      observer.unobserve(target);
      waiting.push({ code: target, language: target.getAttribute("data-language") ?? "" });
    }
  }
  colourWaiting();
});

/** @param {Element} code has its language in the attribute data-language */
export const colourWhenVisible = (code) => observer.observe(code);
