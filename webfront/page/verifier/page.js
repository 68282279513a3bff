// Starts a check whenever the page has a proof and a key. internal/tools/verifierpage joins the modules.
import { droppedChoice, folderProof, zipProof } from "./choosing.js";
import { addFact, byId, plainName, showAnswer, showStatus } from "./record.js";

/** @type {Record<VerifierObstacle, string>} */
const obstacles = {
  tooLarge: "This proof is too large for a browser. The command parley-verify is needed to check it.",
  unreadable: "A file could not be read. Copy the proof and the key to this computer, and choose both again.",
  unsupported:
    "This browser cannot run the check: it is too old, WebAssembly is turned off, or this page is damaged. " +
    "Use another browser, or the command parley-verify.",
  crashed: "The check ended without a result. Use the command parley-verify.",
};

async function compileProgram() {
  const text = atob(byId("program").textContent ?? "");
  const packed = new Uint8Array(text.length).map((_, i) => text.charCodeAt(i));
  const unpacker = new DecompressionStream("gzip");
  return WebAssembly.compile(await new Response(new Response(packed).body?.pipeThrough(unpacker)).arrayBuffer());
}

const compiled = compileProgram();
const workerURL = URL.createObjectURL(new Blob([byId("worker").textContent ?? ""], { type: "text/javascript" }));

/** @type {import("./choosing.js").Choice} */
let chosen = {};
/** Is aborted when the check ends or other files are chosen, so that no late message can show a result. */
let running = new AbortController();

function endCheck() {
  running.abort();
  running = new AbortController();
}

/**
 * @param {VerifierObstacle} obstacle
 * @param {string} [detail]
 */
function showObstacle(obstacle, detail) {
  endCheck();
  showStatus("unchecked", `Not proven yet. ${obstacles[obstacle]}`);
  byId("command").hidden = obstacle === "unreadable";
  if (detail) {
    addFact("Cause", plainName(detail));
  }
}

/**
 * @param {ChosenProof} proof
 * @param {File} key
 */
function showFacts(proof, key) {
  const bytes = proof.files.reduce((sum, { file }) => sum + file.size, 0).toLocaleString("en");
  addFact("Checked on", `${new Date().toUTCString().slice(5, -4)} UTC, by this computer’s clock`);
  addFact("Key file", plainName(key.name));
  addFact(proof.isFolder ? "Folder" : "File", `${plainName(proof.name)} (${bytes} bytes)`);
}

/**
 * @param {VerifierMessage} message
 * @param {VerifierJob} job
 */
function receive(message, { proof, key }) {
  switch (message.type) {
    case "progress":
      byId("progress").setAttribute("value", String(message.share));
      break;
    case "answer":
      showAnswer(message.answer);
      showFacts(proof, key);
      if (!proof.isFolder) {
        addFact("Its SHA-256", "is being computed…");
      }
      break;
    case "finished":
      endCheck();
      if (message.checksum) {
        byId("facts").lastElementChild?.replaceChildren(message.checksum);
      }
      byId("actions").hidden = false;
      break;
    case "stopped":
      showObstacle(message.obstacle, message.detail);
  }
}

/**
 * @param {ChosenProof} proof
 * @param {File} key
 */
async function check(proof, key) {
  const { signal } = running;
  showStatus("checking", "Checking. A large proof can take many minutes. Keep this page open.");
  byId("progress").removeAttribute("value");
  const job = { proof, key, program: await compiled };
  if (signal.aborted) {
    return;
  }
  const worker = new Worker(workerURL); // a new one each time, because WebAssembly gives no memory back
  signal.addEventListener("abort", () => worker.terminate());
  worker.addEventListener("message", ({ data }) => receive(data, job), { signal });
  worker.addEventListener("error", ({ message }) => showObstacle("crashed", message), { signal });
  worker.postMessage(job);
}

/** @param {import("./choosing.js").Choice} choice */
function choose({ proof = chosen.proof, key = chosen.key }) {
  endCheck();
  chosen = { proof, key };
  byId("proof-name").textContent = plainName(proof?.name ?? "");
  byId("key-name").textContent = plainName(key?.name ?? "");
  if (proof && key) {
    check(proof, key).catch((error) => showObstacle("unsupported", String(error)));
  } else {
    showStatus("waiting", "");
  }
}

/**
 * @param {string} id of a file input
 * @param {(files: File[]) => import("./choosing.js").Choice} toChoice
 */
function watchInput(id, toChoice) {
  const input = /** @type {HTMLInputElement} */ (byId(id));
  input.addEventListener("change", () => {
    const files = [...(input.files ?? [])];
    input.value = ""; // so that the same name can be chosen again, after a new download
    if (files.length > 0) {
      choose(toChoice(files));
    }
  });
}

/** @param {DataTransfer} transfer */
function takeDrop(transfer) {
  const { advice, ...choice } = droppedChoice(transfer);
  if (advice) {
    chosen.proof = undefined; // or its result would be taken for that of the declined files
  }
  choose(choice);
  if (advice) {
    showStatus("unchecked", `Not proven yet. ${advice}`);
  }
}

watchInput("proof", ([file]) => ({ proof: zipProof(file) }));
watchInput("folder", (files) => ({ proof: folderProof(files) }));
watchInput("key", ([key]) => ({ key }));

addEventListener("dragover", (event) => {
  event.preventDefault();
  document.body.classList.add("dragging");
});
addEventListener("dragleave", () => document.body.classList.remove("dragging"));
addEventListener("drop", (event) => {
  event.preventDefault();
  document.body.classList.remove("dragging");
  if (event.dataTransfer?.types.includes("Files")) {
    takeDrop(event.dataTransfer);
  }
});

byId("print").addEventListener("click", () => print());
byId("print-all").addEventListener("click", () => {
  document.body.classList.remove("one-sheet");
  byId("details").setAttribute("open", "");
  print();
});
addEventListener("afterprint", () => document.body.classList.add("one-sheet"));

byId("not-started").remove();
compiled.catch((error) => showObstacle("unsupported", String(error)));
