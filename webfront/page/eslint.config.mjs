import { readFileSync } from "node:fs";

import js from "@eslint/js";
import globals from "globals";

const exempt = readFileSync(new URL(".prettierignore", import.meta.url), "utf8").match(/^[^#\n].*/gmu) ?? [];

const multilineTemplate = {
  selector: String.raw`TemplateElement[value.raw=/\n/]`,
  message: "Write a line break as \\n: minify in bundle.go changes the start of each line.",
};

export default [
  { ignores: exempt },
  js.configs.recommended,
  { files: ["client/**", "console/**"], languageOptions: { ecmaVersion: 2022, globals: globals.browser } },
  { files: ["client/**"], rules: { "no-restricted-syntax": ["error", multilineTemplate] } },
  { ignores: ["client/**", "console/**"], languageOptions: { globals: globals.node } },
  { rules: { curly: "error", eqeqeq: "error", "no-var": "error", "prefer-const": "error", "require-unicode-regexp": "error" } },
];
