// Compares the event of a change with the event whose settings it has replaced.

/** The fields that describe an event or name its object, and those that list only what the event adds or removes. */
const notSettings = new Set([
  ..."offset at log_time kind by room node erased command chain".split(" "),
  ..."user access former_members added removed password_set".split(" "),
]);

/** @param {unknown} value @returns {string} a text that is the same for equal values, and for all empty ones */
const comparable = (value) => (!value || (Array.isArray(value) && value.length === 0) ? "" : JSON.stringify(value));

/** @param {unknown} value @param {unknown} other @returns {unknown} of a list, only the items that the other lacks */
function difference(value, other) {
  if (!Array.isArray(value) || !Array.isArray(other)) {
    return value;
  }
  const shared = new Set(other.map(comparable));
  const unshared = value.filter((item) => !shared.has(comparable(item)));
  const onlyReordered = unshared.length === 0 && value.length === other.length;
  const own = onlyReordered ? value : unshared;
  const texts = own.map((item) => (typeof item === "string" ? item : JSON.stringify(item)));
  return [...(own.length < value.length ? ["…"] : []), ...texts].join(", ");
}

/**
 * changedSettings returns the settings that differ between two lines of the audit log. In lists, "…" stands for the
 * items that have stayed.
 * @param {Record<string, unknown>} before @param {Record<string, unknown>} after
 * @returns {{name: string, before: unknown, after: unknown}[]}
 */
export function changedSettings(before, after) {
  // A feed's first event, and the former address in a renaming, belong to one event. A hold's period is a setting.
  const isOwnField = (/** @type {string} */ name) => ["from", "to"].includes(name) && after.kind !== "hold_set";
  return Object.keys({ ...after, ...before })
    .filter((name) => !notSettings.has(name) && !isOwnField(name))
    .filter((name) => comparable(before[name]) !== comparable(after[name]))
    .map((name) => ({
      name,
      before: difference(before[name], after[name]),
      after: difference(after[name], before[name]),
    }));
}
