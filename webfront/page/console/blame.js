// Which field of a form a refusal is about.

/** @typedef {{name: string, value: any}} Entered */

/** @param {any} value @returns {string[]} the texts that a user has put into a field */
const texts = (value) =>
  [value?.add ?? value ?? []]
    .flat()
    .filter((v) => v !== "" && ["string", "number"].includes(typeof v))
    .map((v) => String(v).toLowerCase());

/**
 * blame returns the field that a refusal names, or else the only field with the refused value. Otherwise it returns "".
 * @param {{message: string, principal?: string, rule?: string, field?: string}} problem @param {Entered[]} fields
 */
export function blame({ message, principal = "", rule = "", field = "" }, fields) {
  if (fields.some((f) => f.name === field)) {
    return field;
  }
  if (/^A\d$/u.test(rule) || rule === "R13") {
    return "";
  }
  if (rule === "R12") {
    return fields.find((f) => ["name", "identity"].includes(f.name))?.name ?? "";
  }
  const why = message.toLowerCase().replace(/^cannot .*?: /u, ""); // the attempt names the object, whatever is wrong
  const address = principal.replace(/^sip:/u, "");
  const isRefused = (/** @type {string} */ text) =>
    principal ? [principal, address, address.split("@")[0]].includes(text) : why.includes(JSON.stringify(text));
  const suspects = fields.filter((f) => texts(f.value).some(isRefused));
  return suspects.length === 1 ? suspects[0].name : "";
}
