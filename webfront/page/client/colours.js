// Colours blocks of code when they come into view. A worker runs the highlighter, so that no code can hang the page.

import { el } from "./dom.js";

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
  if (!tokens || tokens.map((token) => token.text).join("") !== text || code.querySelector("mark")) {
    return; // the words that a search has marked matter more than colours
  }
  const parts = new DocumentFragment();
  for (const token of tokens) {
    parts.append(token.kind ? el("span", { class: "token-" + token.kind }, token.text) : token.text);
  }
  code.replaceChildren(parts);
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
