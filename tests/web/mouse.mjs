// Chromium with a mouse. Every button, link and field is located by its label, and clicks are counted.

import { asked, ensure } from './conversation.mjs';
import { look, openWindow } from './page_checks.mjs';

const startingWith = (label) => (typeof label === 'string' ? new RegExp(`^\\s*${label}`) : label);

/** Opens a URL in a new window without cookies, and returns the actions of its user. */
export async function visit(url, options = {}) {
  const page = await openWindow({ baseURL: asked.issuer, ...options });
  await page.goto(url);
  const main = page.locator('main');
  const named = (role, name) => main.getByRole(role, { name, exact: true }).first();
  const field = (label) => main.getByLabel(startingWith(label)).and(page.locator('input:visible, textarea:visible, select:visible')).first();
  let clicks = 0;

  async function click(locator) {
    clicks += 1;
    await locator.click();
  }

  async function navigate(locator) {
    await locator.waitFor();
    await Promise.all([page.waitForEvent('load'), click(locator)]);
  }

  const user = {
    page,
    field,
    follow: (name) => navigate(named('link', name)),
    push: (name) => navigate(named('button', name)),
    /** Selects a checkbox or a radio button. */
    tick: (label) => click(field(label)),
    openMenu: (name) => click(named('button', name)),
    unfold: (words) => click(main.locator('summary', { hasText: words }).first()),
    menu: (name) => navigate(page.getByRole('navigation', { name: 'Menu' }).getByRole('link', { name: startingWith(name) }).first()),
    /** Fills in fields, given the start of each label. */
    async type(values) {
      for (const [label, text] of Object.entries(values)) await field(label).fill(text);
    },
    /** Types part of a name into a picker, and clicks the match. */
    async pick(label, text) {
      await field(label).fill(text);
      await click(main.locator('.matches').getByRole('button', { name: text }).first());
    },
    /** Submits the search field of the menu, which counts as one click. */
    async search(text) {
      const input = page.getByRole('searchbox', { name: /^Find users/ }).first();
      await click(input);
      await input.fill(text);
      await Promise.all([page.waitForEvent('load'), input.press('Enter')]);
    },
    async enterPassword(name, password = asked.password) {
      await user.type({ 'User ?name': name, Password: password });
      await user.push('Sign in');
    },
    text: () => main.innerText(),
    shows: async (words) => (await user.text()).includes(words),
    says: async (words) => ensure(await user.shows(words), `the page does not say “${words}”`),
    isSignedIn: () => page.getByRole('button', { name: 'Sign out', exact: true, includeHidden: true }).count().then(Boolean),
    look: (name) => look(page, name),
    /** Opens a URL, checks the page under this name, and returns the response. */
    async open(address, name) {
      const response = await page.goto(address);
      await look(page, name);
      return response;
    },
    /** Prints the number of clicks since sign-in or the last report. */
    report(task) {
      console.log(`${task}: ${clicks} ${clicks === 1 ? 'click' : 'clicks'}`);
      user.resetClicks();
    },
    resetClicks() {
      clicks = 0;
    },
  };
  return user;
}

/** Signs in with a password in a new window, which stays on the page shown after sign-in. */
export async function signIn(name, options = {}) {
  const user = await visit('/login', options);
  await user.enterPassword(name);
  user.resetClicks();
  return user;
}
