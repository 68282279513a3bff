// Turns chosen and dropped files into a proof and a key.

/** @typedef {{proof?: ChosenProof, key?: File}} Choice */

/** @type {(file: File) => ChosenProof} */
export const zipProof = (file) => ({ name: file.name, isFolder: false, files: [{ path: file.name, file }] });

/**
 * @param {File[]} files of an input for folders
 * @returns {ChosenProof}
 */
export function folderProof(files) {
  const [name] = files[0].webkitRelativePath.split("/");
  const inside = files.map((file) => ({ path: file.webkitRelativePath.slice(name.length + 1), file }));
  return { name, isFolder: true, files: inside };
}

/** @param {File} file */
function looksLikeKey(file) {
  const longestKey = 4096;
  return file.size <= longestKey && !/\.zip$/iu.test(file.name);
}

/**
 * Sorts what was dropped. A folder is declined, because Chromium lets no page from disk read its entries.
 * @param {DataTransfer} transfer
 * @returns {Choice & {advice?: string}} with advice, there is no proof
 */
export function droppedChoice(transfer) {
  const items = [...transfer.items];
  const others = items.filter((item) => !item.webkitGetAsEntry()?.isDirectory);
  const files = others.flatMap((item) => item.getAsFile() ?? []);
  const keys = files.filter(looksLikeKey);
  const proofs = files.filter((file) => !looksLikeKey(file)).map(zipProof);
  if (proofs.length > 1 || keys.length > 1) {
    return { advice: "Drop one proof and one key. If the proof is unpacked, use “Choose a folder”." };
  }
  if (others.length < items.length) {
    return { key: keys[0], advice: "A folder cannot be dropped. Use “Choose a folder”." };
  }
  return { proof: proofs[0], key: keys[0] };
}
