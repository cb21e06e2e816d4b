// Checks the pages of a realm with sample data, and takes their screenshots. `everyday_tasks.mjs` adds the pages that are
// reached through emails or that belong to a new realm.

import { done } from './conversation.mjs';
import { ACCOUNT_STEPS } from './gallery/account.mjs';
import { CONSOLE_STEPS, REQUIRED_ACTION_STEPS, lookAtLinkedPages, uploadApplicationLogo } from './gallery/console.mjs';
import { SIGN_IN_STEPS } from './gallery/sign_in.mjs';
import { attempt, closed, deleteScreenshots } from './page_checks.mjs';

deleteScreenshots();
for (const step of [uploadApplicationLogo, lookAtLinkedPages, ...SIGN_IN_STEPS, ...ACCOUNT_STEPS, ...CONSOLE_STEPS, ...REQUIRED_ACTION_STEPS]) {
  await attempt(step.name, step);
}

done({ screenshots: await closed((text) => /status of 4\d\d/.test(text)) });
