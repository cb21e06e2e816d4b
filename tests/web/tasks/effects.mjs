// Waits for the effects of a task: emails, webhook requests, and results that a page shows later.

import { readFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';

import { asked, ensure } from '../conversation.mjs';
import { PATIENCE_MS } from '../page_checks.mjs';

/** Returns the `emails` and webhook `requests` received so far. */
export const inbox = () => JSON.parse(readFileSync(asked.inbox, 'utf8'));

/** Repeats a check until its result is truthy, and returns the result. */
export async function eventually(what, check) {
  const deadline = Date.now() + PATIENCE_MS;
  for (;;) {
    const result = await check();
    if (result) return result;
    ensure(Date.now() < deadline, `timed out waiting for ${what}`);
    await setTimeout(500);
  }
}

/** Reloads the user's page until it shows these words. */
export const reloadUntil = (user, words) => eventually(`“${words}”`, () => user.page.reload().then(() => user.shows(words)));

const returnedLinks = new Set();

/** Waits for an email with a new link below this path, and returns the link. */
export async function emailedLink(address, path) {
  const pattern = new RegExp(`${asked.issuer}${path}[\\w-]+`, 'g');
  const links = () => inbox().emails.flatMap(({ to, body }) => (to === address && body.match(pattern)) || []);
  const link = await eventually(`an email to ${address} with a link to ${path}`, () => links().findLast((url) => !returnedLinks.has(url)));
  returnedLinks.add(link);
  return link;
}
