// The script's side of the protocol with the test that runs it: it reads one line of JSON, writes "turn" to switch nodes,
// and writes "done" followed by a line of JSON.

import { createInterface } from 'node:readline';

const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
const say = (line) => process.stdout.write(`${line}\n`);
const hear = async () => (await lines.next()).value;

/** The test's input. */
export const asked = JSON.parse(await hear());

/** Closes all connections to the nodes, so that new ones reach other nodes. */
export async function turn() {
  say('turn');
  await hear();
}

/** Reports the result and exits. */
export function done(result) {
  process.stdout.write(`done\n${JSON.stringify(result)}\n`, () => process.exit(0));
}

/** Stops the script if a condition does not hold. */
export function ensure(condition, what) {
  if (!condition) throw new Error(what);
}
