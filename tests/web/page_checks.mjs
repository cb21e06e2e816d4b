// A user's Chromium and its page checks: screenshots and axe at desktop width, at phone width and in dark mode.

import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';

import { asked, ensure } from './conversation.mjs';
import { load } from './packages.mjs';

const { default: playwright } = await load('playwright-core');
const { default: axe } = await load('axe-core/axe.min.js');

/** How long a script waits for a page or a message on a busy machine. */
export const PATIENCE_MS = 60_000;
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
  context.setDefaultTimeout(PATIENCE_MS);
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

/** Returns axe's violations as text. Loading axe is slow, so it is done once per document. */
async function faults(page) {
  if (await page.evaluate('window.axe === undefined')) await page.evaluate(`${axe.source}; undefined`);
  return page.evaluate(async (runOnly) => {
    const { violations } = await window.axe.run({ runOnly, resultTypes: ['violations'] });
    return violations.map(({ id, nodes }) => `${id}: ${nodes.map((node) => node.html).join(' ')}`).join('; ');
  }, RULES);
}

/** Records a problem for `closed`. It is also printed at once, in case the script never gets there. */
function recordFlaw(text) {
  flaws.push(text);
  console.log(`FAILED: ${text}`);
}

/** Deletes the screenshots of an earlier run. */
export function deleteScreenshots() {
  for (const file of readdirSync(asked.artifacts).filter((name) => name.endsWith('.png'))) rmSync(join(asked.artifacts, file));
}

/** Runs a step and closes the windows that it opened. If it fails, the script continues, and `closed` reports the failure. */
export async function attempt(name, step) {
  const before = chromium.contexts();
  const opened = () => chromium.contexts().filter((context) => !before.includes(context));
  try {
    await step();
  } catch (error) {
    const describe = async (page) => `  ${page.url()}: ${JSON.stringify((await page.innerText('main').catch(String)).slice(0, 900))}`;
    const shown = await Promise.all(opened().flatMap((context) => context.pages().map(describe)));
    recordFlaw([`${name}: ${error.message}`, ...shown].join('\n'));
  }
  for (const context of opened()) await context.close();
}

/** In the gate, pages alternate between these two modes, which together cover both layouts and all colours. */
const IN_TURN = ['desk', 'dark'];
let looks = 0;

/** Checks a page at each size. `closed` reports the violations, so that one run finds the problems of all pages. */
export async function look(page, name) {
  await page.waitForLoadState('load');
  const original = page.viewportSize();
  const judged = process.env.WOAD_FULL === '1' ? Object.keys(SIZES) : [IN_TURN[looks++ % IN_TURN.length]];
  for (const [size, viewport] of Object.entries(SIZES)) {
    await page.setViewportSize(viewport);
    const wide = await page.evaluate('document.documentElement.scrollWidth');
    if (wide > viewport.width) recordFlaw(`${name} is ${wide} pixels wide (${size})`);
    if (!judged.includes(size)) continue;
    const dark = size === 'dark';
    if (dark) await page.emulateMedia({ colorScheme: 'dark' });
    const path = join(asked.artifacts, `${name}-${size}.png`);
    await page.screenshot({ path, fullPage: true });
    screenshots.push(path);
    const found = await faults(page);
    if (found !== '') recordFlaw(`axe at ${name} (${size}): ${found}`);
    if (dark) await page.emulateMedia({ colorScheme: null });
  }
  await page.setViewportSize(original);
  if ((await page.locator('h1').count()) !== 1) recordFlaw(`${name} has not one heading`);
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
  for (const text of new Set(complaints)) if (!expected(text)) recordFlaw(`Chromium complains: ${text}`);
  await chromium.close();
  ensure(flaws.length === 0, flaws.map((text) => text.split('\n')[0]).join('\n'));
  return screenshots;
}
