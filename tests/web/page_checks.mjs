// A user's Chromium and its page checks: screenshots and axe at desktop width, at phone width and in dark mode.

import { join } from 'node:path';

import { asked, ensure } from './conversation.mjs';
import { load } from './packages.mjs';

const { default: playwright } = await load('playwright-core');
const { AxeBuilder } = await load('@axe-core/playwright');

const SIZES = { desk: { width: 1280, height: 800 }, phone: { width: 320, height: 740 }, dark: { width: 360, height: 740 } };
const RULES = ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa', 'best-practice'];
const ARGUMENTS = [
  '--headless',
  '--no-sandbox',
  '--disable-gpu',
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
  // No request leaves this machine. The one client that exists only as a name in a script resolves to the provider.
  `--host-resolver-rules=MAP portal.example ${new URL(asked.issuer).host.replace('localhost', '127.0.0.1')}, MAP * ~NOTFOUND, EXCLUDE localhost, EXCLUDE *.localhost, EXCLUDE 127.0.0.1`,
];

const chromium = await playwright.chromium.launch({ executablePath: asked.chromium, args: ARGUMENTS });
const complaints = [];
const flaws = [];
const screenshots = [];

/** Opens a new browser window without cookies. */
export async function openWindow(options = {}) {
  const context = await chromium.newContext({ ignoreHTTPSErrors: true, viewport: SIZES.desk, locale: 'en-GB', ...options });
  const page = await context.newPage();
  page.on('console', (message) => ['error', 'warning'].includes(message.type()) && complaints.push(`${message.text()} ${message.location().url}`));
  page.on('pageerror', (error) => complaints.push(String(error)));
  return page;
}

/** Clicks, and waits until the resulting page has loaded. In this order: before the click, the old page counts as loaded. */
export async function clickAndLoad(locator) {
  await locator.click();
  await locator.page().waitForLoadState('load');
}

/** Returns axe's violations as text. No page has cross-origin frames, for which axe would open a second page each time. */
async function faults(page) {
  const { violations } = await new AxeBuilder({ page }).setLegacyMode().withTags(RULES).analyze();
  return violations.map(({ id, nodes }) => `${id}: ${nodes.map((node) => node.html).join(' ')}`).join('; ');
}

/** In the gate, pages alternate between these two modes, which together cover both layouts and all colours. */
const IN_TURN = ['desk', 'dark'];
let looks = 0;

/** Checks a page at each size. `closed` reports the violations, so that one run finds the problems of all pages. */
export async function look(page, name) {
  await page.waitForLoadState('load');
  const judged = process.env.WOAD_FULL === '1' ? Object.keys(SIZES) : [IN_TURN[looks++ % IN_TURN.length]];
  for (const [size, viewport] of Object.entries(SIZES)) {
    await page.setViewportSize(viewport);
    const wide = await page.evaluate('document.documentElement.scrollWidth');
    if (wide > viewport.width) flaws.push(`${name} is ${wide} pixels wide (${size})`);
    if (!judged.includes(size)) continue;
    const dark = size === 'dark';
    if (dark) await page.emulateMedia({ colorScheme: 'dark' });
    const path = join(asked.artifacts, `${name}-${size}.png`);
    await page.screenshot({ path, fullPage: true });
    screenshots.push(path);
    const found = await faults(page);
    if (found !== '') flaws.push(`axe at ${name} (${size}): ${found}`);
    if (dark) await page.emulateMedia({ colorScheme: null });
  }
  await page.setViewportSize(SIZES.desk);
  if ((await page.locator('h1').count()) !== 1) flaws.push(`${name} has not one heading`);
}

/** Whether an element is visible without scrolling on a phone, allowing for the browser's toolbars. */
export async function onFirstScreen(page, selector) {
  const viewport = { width: 360, height: 640 };
  await page.setViewportSize(viewport);
  const { y, height } = await page.locator(selector).boundingBox();
  await page.setViewportSize(SIZES.desk);
  return y + height <= viewport.height;
}

/** Closes the browser and returns the screenshot paths. Fails if Chromium logged an error that is not in `expected`. */
export async function closed(expected) {
  ensure(flaws.length === 0, flaws.join('\n'));
  const unexpected = complaints.filter((text) => !expected(text));
  ensure(unexpected.length === 0, `Chromium complains: ${unexpected.join('; ')}`);
  await chromium.close();
  return screenshots;
}
