// The worker of colours.js. Its first message says that it is ready, and each further one answers a block of code.

import { tokenize } from "./highlighter.js";

addEventListener("message", ({ data }) => postMessage(tokenize(data.text, data.language)));
postMessage(null);
