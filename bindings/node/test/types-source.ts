/* types-source.ts - tsc must notice these misspellings in lib/. It would stop doing so in silence if a type became "any". */
import { errorOf } from "../lib/base/errors.js";
import { EVENT, type Implementation, type Outcome } from "../lib/acquisition/implementation.js";

declare const impl: Implementation;
declare const outcome: Outcome;

// @ts-expect-error
errorOf("INDOUBT", "");
// @ts-expect-error
outcome.status === "INDOUBT";
// @ts-expect-error
EVENT.AQUIRED;
// @ts-expect-error
impl.config.heartbeatMs;
