// Runs cmd/parley-verify/wasm for one check. Go's wasm_exec.js precedes this script.
// The page ends the worker at the first message "finished" or "stopped", and ignores later ones.
/* global Go, FileReaderSync */

/** The program declines large proofs beforehand, by an estimate. This limit holds where the estimate is too low. */
const maxProgramMemory = 288 * 2 ** 20;

/** @param {VerifierMessage} message */
function tellPage(message) {
  postMessage(message);
}

/**
 * Frees what a read has taken. Chromium keeps a hidden buffer for each read until its next garbage collection, and
 * lets a gigabyte of them pile up. A large array makes it collect early, and takes no memory while it is untouched.
 * @param {ArrayBuffer} slice
 */
function release(slice) {
  const ballastFactor = 32;
  Object.assign(globalThis, { ballast: new ArrayBuffer(ballastFactor * slice.byteLength) });
  slice.transfer?.(0);
}

/**
 * Returns what the Go program calls.
 * @param {VerifierJob} job
 */
function hostFor({ proof, key }) {
  const files = [key, ...proof.files.map(({ file }) => file)];
  const reader = new FileReaderSync();
  return {
    request: JSON.stringify({
      name: proof.name,
      isFolder: proof.isFolder,
      files: proof.files.map(({ path, file }) => ({ path, size: file.size })),
      key: { size: key.size },
    }),
    /** @type {(index: number, offset: number, length: number, into: Uint8Array) => void} */
    read(index, offset, length, into) {
      try {
        const slice = reader.readAsArrayBuffer(files[index].slice(offset, offset + length));
        into.set(new Uint8Array(slice, 0, length)); // throws if the file has become shorter
        release(slice);
      } catch (error) {
        tellPage({ type: "stopped", obstacle: "unreadable", detail: files[index].name });
        throw error;
      }
    },
    /** @type {(read: number, total: number) => void} */
    progress: (read, total) => tellPage({ type: "progress", share: read / total }),
    /** @param {string} json */
    answer(json) {
      const answer = JSON.parse(json);
      tellPage(answer.tooLarge ? { type: "stopped", obstacle: "tooLarge" } : { type: "answer", answer });
    },
    /** @param {string} checksum */
    finish: (checksum) => tellPage({ type: "finished", checksum }),
    /** @param {string} detail */
    fail: (detail) => tellPage({ type: "stopped", obstacle: "crashed", detail }),
  };
}

/** @param {VerifierJob} job */
async function runProgram(job) {
  const go = new Go();
  // WebAssembly has one thread, and the check never yields it. So a collection in the background may never end.
  go.env.GODEBUG = "gcstoptheworld=1";
  // Go calls this function when its memory has grown, before it uses the new part.
  const afterGrowth = go.importObject.gojs["runtime.resetMemoryDataView"];
  go.importObject.gojs["runtime.resetMemoryDataView"] = (stack) => {
    if (/** @type {WebAssembly.Memory} */ (instance.exports.mem).buffer.byteLength > maxProgramMemory) {
      tellPage({ type: "stopped", obstacle: "tooLarge" });
      throw new RangeError("out of memory");
    }
    afterGrowth(stack);
  };
  const instance = await WebAssembly.instantiate(job.program, go.importObject);
  Object.assign(globalThis, { host: hostFor(job) });
  await go.run(instance);
}

addEventListener("message", ({ data }) => {
  runProgram(data).then(
    () => tellPage({ type: "stopped", obstacle: "crashed" }), // counts only if the program has not finished
    (error) => tellPage({ type: "stopped", obstacle: "crashed", detail: String(error) }),
  );
});
