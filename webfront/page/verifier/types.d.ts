// What the page and its worker tell each other, and what the worker finds in its scope.

/** A zip file, or the files of a folder. */
interface ChosenProof {
  name: string;
  isFolder: boolean;
  files: { path: string; file: File }[];
}

interface VerifierJob {
  proof: ChosenProof;
  key: File;
  program: WebAssembly.Module;
}

/** Answer of the Go package pagecheck. */
interface VerifierAnswer {
  verdict: {
    result: string;
    summary: string;
    proof?: string;
    fingerprint?: string;
    findings?: string[];
    selection?: string[];
    gaps?: { kind: string; text: string; partial: boolean }[];
    rests_on_signature?: string[];
    details?: string[];
  };
  report: string;
  titles: Record<"findings" | "gaps" | "selection" | "vouched" | "details", string>;
}

type VerifierObstacle = "tooLarge" | "unreadable" | "unsupported" | "crashed";

type VerifierMessage =
  | { type: "progress"; share: number }
  | { type: "answer"; answer: VerifierAnswer }
  | { type: "finished"; checksum: string }
  | { type: "stopped"; obstacle: VerifierObstacle; detail?: string };

/** From Go's wasm_exec.js. */
declare class Go {
  env: Record<string, string>;
  importObject: { gojs: Record<string, (stack: number) => void> };
  run(instance: WebAssembly.Instance): Promise<void>;
}

declare class FileReaderSync {
  readAsArrayBuffer(blob: Blob): ArrayBuffer;
}

interface ArrayBuffer {
  /** Older browsers lack it. */
  transfer?(newLength: number): ArrayBuffer;
}
