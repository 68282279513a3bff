// Whether the pool reads the contents of files, and how many files it could read.

import { el } from "../client/base/dom.js";
import { action, card, facts, number } from "./parts.js";
import { change } from "./preview.js";
import { may } from "./request.js";
import { finish } from "./resource.js";

/**
 * @typedef {object} FileReading as in the API
 * @property {boolean} on
 * @property {number} read
 * @property {number} partly_read
 * @property {number} scan
 * @property {number} password
 * @property {number} other_type
 * @property {number} failed
 * @property {number} waiting
 */

const path = "/file-reading";

async function turnOff() {
  const title = "Stop reading the contents of files?";
  const note =
    "Searches no longer find the contents of new files, and content policies treat each upload as unreadable. " +
    "A policy that blocks unreadable files then blocks every upload that it covers.";
  finish(await change({ method: "DELETE", path, title, verb: "Turn off", note, reason: true }), "Reading is off.");
}

async function turnOn() {
  const title = "Read the contents of files again?";
  const note = "The files that were uploaded meanwhile are read for search. Content policies do not check them.";
  finish(await change({ method: "POST", path, title, verb: "Turn on", note }), "Reading is on.");
}

/** @param {FileReading} reading */
function stateOf(reading) {
  return reading.on
    ? "The pool reads each file once, for search and content policies."
    : "Reading is off. New files are unreadable for search and content policies.";
}

/**
 * fileReadingCard is the card on the page of content policies.
 * @param {FileReading} reading
 */
export function fileReadingCard(reading) {
  const button = reading.on ? action("Turn off…", turnOff) : action("Turn on…", turnOn);
  return card(
    "The contents of files",
    el("p", {}, stateOf(reading)),
    facts([
      ["Read", number(reading.read)],
      ["Partly read", number(reading.partly_read)],
      ["Scans and pictures", number(reading.scan)],
      ["With a password", number(reading.password)],
      ["Of other types", number(reading.other_type)],
      ["Failed", number(reading.failed)],
      ["Waiting", number(reading.waiting)],
    ]),
    may("supervision.change") && el("div", {}, button),
  );
}
