import { readFileSync } from "node:fs";

import js from "@eslint/js";
import globals from "globals";

const exempt = readFileSync(new URL(".prettierignore", import.meta.url), "utf8").match(/^[^#\n].*/gmu) ?? [];

// What bundle.go would change without an error. These rules hold for the exempt files too.
const unfitForBundle = [
  {
    selector: String.raw`:matches(TemplateElement[value.raw=/\n/], Literal[raw=/\n/])`,
    message: "Write a line break as \\n: minify in bundle.go changes the start of each line.",
  },
  {
    selector: "ExportNamedDeclaration > VariableDeclaration[declarations.length > 1]",
    message: "Export one constant in a statement: bundle.go finds only the first.",
  },
];

const inBrowser = ["client/**", "console/**", "verifier/**"];

export default [
  { ignores: ["client/markup/hljs-*.min.js"] },
  { ...js.configs.recommended, ignores: exempt },
  { files: inBrowser, languageOptions: { ecmaVersion: 2022, globals: globals.browser } },
  { files: ["client/**"], rules: { "no-restricted-syntax": ["error", ...unfitForBundle], "no-var": "error" } },
  { ignores: inBrowser, languageOptions: { globals: globals.node } },
  {
    ignores: exempt,
    rules: {
      curly: "error",
      eqeqeq: "error",
      "no-var": "error",
      "prefer-const": "error",
      "require-unicode-regexp": "error",
    },
  },
];
