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

/**
 * @param {FileSystemEntry} directory
 * @param {string} prefix of the paths
 * @param {ChosenProof["files"]} files gets all that is below the directory
 */
async function collectFiles(directory, prefix, files) {
  const reader = /** @type {FileSystemDirectoryEntry} */ (directory).createReader();
  /** @type {() => Promise<FileSystemEntry[]>} */
  const nextEntries = () => new Promise((resolve, reject) => reader.readEntries(resolve, reject));
  for (let entries = await nextEntries(); entries.length > 0; entries = await nextEntries()) {
    for (const entry of entries) {
      const path = prefix + entry.name;
      if (entry.isDirectory) {
        await collectFiles(entry, `${path}/`, files);
      } else {
        const fileEntry = /** @type {FileSystemFileEntry} */ (entry);
        files.push({ path, file: await new Promise((resolve, reject) => fileEntry.file(resolve, reject)) });
      }
    }
  }
  return files;
}

/** @param {File} file */
function looksLikeKey(file) {
  const longestKey = 4096;
  return file.size <= longestKey && !/\.zip$/iu.test(file.name);
}

/**
 * Sorts what was dropped. A key inside a folder is never used: it would come from the proof's sender.
 * @param {DataTransfer} transfer
 * @returns {Promise<Choice | undefined>} undefined for several proofs or several keys
 */
export async function droppedChoice(transfer) {
  // The browser empties the transfer at the first await.
  const dropped = [...transfer.items].map((item) => ({ entry: item.webkitGetAsEntry(), file: item.getAsFile() }));
  const proofs = [];
  const keys = [];
  for (const { entry, file } of dropped) {
    if (entry?.isDirectory) {
      proofs.push({ name: entry.name, isFolder: true, files: await collectFiles(entry, "", []) });
    } else if (file && looksLikeKey(file)) {
      keys.push(file);
    } else if (file) {
      proofs.push(zipProof(file));
    }
  }
  return proofs.length > 1 || keys.length > 1 ? undefined : { proof: proofs[0], key: keys[0] };
}
