// What has gone wrong in a puzzle, as one sentence.

import { reworded } from "./scene.js";

// `violation` is one of the session's, and has already happened.
export const verdictOf = (session, puzzle, violation) => `${reworded(session, violation.broken.happened)}.`;
