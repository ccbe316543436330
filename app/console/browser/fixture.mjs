// Base of the browser fixtures: a temporary directory, the processes that run in it, and Chromium.
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { chromium } from 'playwright-core';

const programs = process.env.TALLY_BINARY_DIR;
const page_dir = process.env.TALLY_PAGE_DIR; // replaces the page that is built into the programs
const timeout_ms = 60_000;
export const password = 'correct horse';

/** Repeats `check` until it returns no description of a problem. */
export async function eventually(check, subject) {
  const deadline = Date.now() + timeout_ms;
  for (;;) {
    const problem = await check();
    if (!problem) return;
    if (Date.now() > deadline) assert.fail(`${subject}: ${problem}`);
    await sleep(100);
  }
}

/** Waits until the element's text matches. Each run of white space counts as one space. */
export const shows = (element, pattern) =>
  eventually(async () => {
    const text = (await element.innerText()).replace(/\s+/g, ' ');
    return pattern.test(text) ? '' : `"${text}"`;
  }, `the page does not show ${pattern}`);

export const press = (scope, name) => scope.getByRole('button', { name, exact: true }).click();

export async function log_in(page, name) {
  await page.locator('input[autocomplete=username]').fill(name);
  await page.locator('input[type=password]').fill(password);
  await page.keyboard.press('Enter');
  await page.locator('#menu [aria-current]').waitFor({ state: 'attached' });
  await page.waitForURL(/#\/\w/);
}

/** Goes to a screen of the account `demo`, and waits until nothing on it is loading. */
export async function visit(page, path) {
  await page.evaluate(async (hash) => {
    location.hash = hash;
    await new Promise((painted) => requestAnimationFrame(() => requestAnimationFrame(painted)));
  }, `#/demo/${path}`);
  await page.locator('main:has(h1):not(:has(.loading))').waitFor();
}

/** Fills fields by their labels. A <select> accepts the value or the label of an option. */
export async function fill(form, fields) {
  for (const [label, text] of Object.entries(fields)) {
    const field = form.getByLabel(label);
    if (await field.evaluate(({ tagName }) => tagName === 'SELECT')) await field.selectOption(text);
    else await field.fill(text);
  }
}

/** Fills the open dialog, confirms its summary and closes it. */
export async function confirm(page, fields) {
  const dialog = page.locator('dialog');
  await fill(dialog, fields);
  await dialog.getByRole('button', { name: 'Review…' }).click();
  await dialog.getByRole('button', { name: /^Confirm/ }).click();
  const status = dialog.locator('[role=status]:has(> button.main)');
  await status.waitFor();
  await status.getByText('Creating the invitation…').waitFor({ state: 'detached' });
  const result = await status.innerText();
  if (/ --\w|\btally \w/.test(result)) throw new Error(`the dialog shows terminal text: ${result}`);
  await dialog.locator('[role=status] > button.main').click();
}

export class Fixture {
  children = [];

  async open() {
    this.folder = mkdtempSync(join(tmpdir(), 'tally-browser-'));
    writeFileSync(join(this.folder, 'password'), `${password}\n`);
    this.browser = await chromium.launch({
      executablePath: process.env.TALLY_CHROMIUM,
      args: [
        '--disable-gpu',
        '--disable-quic',
        '--no-first-run',
        '--disable-background-networking',
        '--disable-component-update',
        '--disable-sync',
        '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1',
      ],
    });
  }

  async end() {
    await this.browser?.close();
    for (const child of this.children.reverse()) await this.kill(child);
    rmSync(this.folder, { recursive: true, force: true });
  }

  /** Runs `tally` to its end and returns its output. */
  run(...args) {
    const options = { encoding: 'utf8', cwd: this.folder, stdio: ['ignore', 'pipe', 'pipe'] };
    return execFileSync(join(programs, 'tally'), args, options);
  }

  add_user(data, name, role, of) {
    this.run('user', 'add', name, '--role', role, ...(of ? ['--of', of] : []), '--password-file', 'password', '--data', data);
  }

  /** Starts a program, and resolves once its output matches `ready`. */
  start(program, args, ready) {
    const child = spawn(join(programs, program), args, { cwd: this.folder, stdio: ['ignore', 'pipe', 'pipe'] });
    this.children.push(child);
    return new Promise((resolve, reject) => {
      let output = '';
      const append = (piece) => {
        output = (output + piece).slice(-10_000);
        const match = ready.exec(output);
        if (match) resolve({ child, match });
      };
      child.stdout.on('data', append);
      child.stderr.on('data', append);
      child.once('exit', (code) => reject(new Error(`${program} exited with ${code}: ${output}`)));
    });
  }

  async kill(child) {
    if (child.exitCode !== null || child.signalCode !== null) return;
    child.kill('SIGKILL');
    await once(child, 'exit');
  }

  /** Open pages keep receiving updates, which slows the next test. */
  async close_pages() {
    for (const context of this.browser.contexts()) await context.close();
  }

  /** A page with its own cookies, at the login form. */
  async blank_page(url, options = {}) {
    // Without a GPU, each frame of a loading animation costs processor time.
    const context = await this.browser.newContext({ timezoneId: 'UTC', reducedMotion: 'reduce', ...options });
    context.setDefaultTimeout(timeout_ms);
    for (const file of page_dir ? ['page.js', 'page.css'] : [])
      await context.route(`**/${file}`, (route) => route.fulfill({ path: join(page_dir, file) }));
    const page = await context.newPage();
    await page.goto(url);
    return page;
  }
}
