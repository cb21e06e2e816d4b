// Registration in Chromium: a user applies, a manager approves, and the new member sets a password, signs the AUP and
// signs in to a client. Each run performs one step; the test reads the emails between runs.

import { asked, done, ensure, turn } from './conversation.mjs';
import { clickAndLoad, closed, look as lookAt, openWindow } from './page_checks.mjs';

const page = await openWindow();
const at = (path) => new URL(path, asked.issuer).href;
const here = async () => `${page.url()}: ${(await page.locator('body').innerText()).slice(0, 400)}`;

/** Checks the page, then switches to another node. */
async function look(name) {
  await lookAt(page, name);
  await turn();
}

async function login(user, password) {
  await page.fill('input[name=username]', user);
  await page.fill('input[name=password]', password);
  await clickAndLoad(page.locator('form:has(input[name=password]) button:not([name=abort])').first());
}

/** Signs the AUP, which is shown after sign-in. */
async function sign(name) {
  ensure(page.url().includes('/login/rules'), `not led to the rules: ${await here()}`);
  await look(name);
  await clickAndLoad(page.locator('form[method=post]:has(input[name=version]) button').first());
}

const acts = {
  async apply() {
    await page.goto(at('/login'));
    await clickAndLoad(page.locator('a[href^="/register"], a[href^="/start-registration"]').first());
    await look('register');
    await page.fill('input[name=given_name]', 'Mira');
    await page.fill('input[name=family_name]', 'Vogt');
    await page.fill('input[name=email]', asked.email);
    await page.fill('input[name=username]', 'mira');
    await page.selectOption('select[name=group]', { label: 'reactor' });
    await page.fill('textarea[name=notes]', 'I measure neutrons with Ben.');
    // A form submitted within three seconds is treated as coming from a bot and must be submitted again.
    await page.waitForTimeout(3_200);
    await clickAndLoad(page.locator('form:has(input[name=email]) button').first());
    ensure(page.url().includes('done=sent'), `not sent: ${await here()}`);
    await look('register-sent');
  },

  async approve() {
    // Opening the link, as email filters do, changes nothing.
    for (let times = 0; times < 3; times += 1) await page.goto(at(asked.confirm));
    await look('register-confirm');
    await clickAndLoad(page.locator('form[method=post]:has(input[name=csrf]) button').first());
    await look('register-waits');

    await page.context().clearCookies();
    await page.goto(at('/login'));
    await login(asked.manager, asked.of_manager);
    await sign('rules-manager');
    await page.goto(at('/requests'));
    await look('requests');
    await page.locator('input[type=checkbox][name^=request-]').first().check();
    await clickAndLoad(page.locator('button[name=act][value=approve]').first());
    ensure((await page.locator('.callout.good').count()) === 1, `not approved: ${await here()}`);
    await look('requests-approved');
  },

  async work() {
    await page.goto(at(asked.choose));
    await look('choose-password');
    for (const field of await page.locator('input[type=password]').all()) await field.fill(asked.password);
    await clickAndLoad(page.locator('form:has(input[type=password]) button').first());

    await page.goto(at(asked.start));
    if (page.url().includes('/login/rules')) await sign('rules-member');
    await look('consent');
    // The client is not running: only the redirect target matters.
    const back = page.waitForRequest((request) => request.url().startsWith(asked.redirect_uri));
    await page.locator('form:has([name=abort]) button:not([name=abort])').first().click();
    return { code: new URL((await back).url()).searchParams.get('code') };
  },
};

const result = (await acts[asked.act]()) ?? {};
const screenshots = await closed((complaint) => complaint.includes('portal.example'));
done({ ...result, screenshots });
