// An API that validates tokens with the `check` function of docs/integrate/token-validation.md, saved as `api.mjs`. The result
// is each token's subject, or null for a rejected token.

import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

import { asked, done } from './conversation.mjs';

const { check } = await import(pathToFileURL(join(asked.folder, 'api.mjs')));
const whose = async (token) => {
  try {
    return (await check(`Bearer ${token}`, asked.scope)).sub;
  } catch (error) {
    console.log(error.message);
    return null;
  }
};
const found = [];
for (const token of asked.tokens) found.push(await whose(token));
done(found);
