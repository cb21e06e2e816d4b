// Chromium without a mouse: Tab, Enter, Space and typing. Every button, link and field is located by its accessible
// name.

import { ensure } from './conversation.mjs';

/** More than the number of tab stops on the longest page. */
const PLACES = 150;

/** The actions of a keyboard-only user on a page. */
export function keyboard(page) {
  const main = page.locator('main');
  const here = async () => `${page.url()}: ${(await main.innerText()).slice(0, 600)}`;
  const press = (key) => page.keyboard.press(key);
  const named = (role) => (name) => main.getByRole(role, { name, exact: true }).first();

  /** Presses Tab until this element is visibly focused. */
  async function goTo(locator) {
    const wanted = await locator.elementHandle().catch(async () => ensure(false, `no ${locator} at ${await here()}`));
    // The minimum number of Tab presses, to avoid querying the browser after each one. Radio buttons share one tab stop.
    const ahead = () =>
      wanted.evaluate((element) => {
        // The focus of a picker's text field is drawn around the whole picker.
        const outlined = element.matches('.picker input') ? element.closest('.picker') : element;
        if (element === document.activeElement) return getComputedStyle(outlined).outlineStyle;
        const all = [...document.querySelectorAll('a[href], button, summary, select, textarea, input:not([type=radio])')];
        const places = all.filter((one) => one.checkVisibility({ visibilityProperty: true }));
        const from = places.indexOf(document.activeElement);
        return from < 0 ? 1 : Math.max(1, places.indexOf(element) - from);
      });
    let [pressed, far] = [0, await ahead()];
    for (; typeof far === 'number'; far = await ahead()) {
      pressed += far;
      if (pressed > PLACES) ensure(false, `the keyboard never gets to ${locator} at ${await here()}`);
      for (let times = 0; times < far; times += 1) await press('Tab');
    }
    if (far === 'none') ensure(false, `the focus is not visible on ${locator} at ${await here()}`);
  }

  /** Presses a button or follows a link, and waits for the next page. */
  async function enter(locator) {
    if (locator) await goTo(locator);
    await Promise.all([page.waitForEvent('load'), press('Enter')]);
  }

  /** Ticks a checkbox or expands a collapsed section. */
  async function space(locator) {
    await goTo(locator);
    await press('Space');
  }

  return {
    here,
    press,
    enter,
    follow: (name) => enter(named('link')(name)),
    push: (name) => enter(named('button')(name)),
    /** Opens a page of the administration. */
    async menu(name) {
      const entry = (label) => page.locator('#menu').getByRole('link', { name: new RegExp(`^${label}( \\d+ (pending|failing))?$`) });
      if ((await entry('Administration').count()) > 0) await enter(entry('Administration'));
      await enter(entry(name));
    },
    tick: (name) => space(named('checkbox')(name)),
    openMenu: (name) => space(named('button')(name)),
    unfold: (words) => space(main.locator('summary', { hasText: words }).last()),
    /** Replaces a field's value. `label` is the start of its name. */
    async type(label, text) {
      await goTo(page.getByLabel(new RegExp(`^${label}`)).and(page.locator('input, textarea')).first());
      await press('Control+A');
      await page.keyboard.insertText(text);
    },
    /** Types a date such as 2040-01-31 into a date field, which Chromium shows with the month first. */
    async typeDate(label, date) {
      const [year, month, day] = date.split('-');
      await goTo(main.getByLabel(new RegExp(`^${label}`)));
      await page.keyboard.type(month + day + year);
    },
    /** Chooses from a list by typing. */
    async choose(label, text) {
      await goTo(main.getByRole('combobox', { name: label }));
      await page.keyboard.type(text);
    },
    async says(words) {
      if (!(await main.innerText()).includes(words)) ensure(false, `not “${words}” at ${await here()}`);
    },
  };
}
