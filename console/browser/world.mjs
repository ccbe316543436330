// Test fixture: a node with the demo account, its console, and a browser behind a proxy that can drop its connections.
import { execFileSync, spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { chromium } from 'playwright-core';

const programs = process.env.TALLY_BINARY_DIR;
const password = 'correct horse';

export class World {
  children = [];
  cut = new Set();

  async begin(minutes = '400') {
    this.folder = mkdtempSync(join(tmpdir(), 'tally-browser-'));
    this.data = join(this.folder, 'data');
    writeFileSync(join(this.folder, 'password'), `${password}\n`);
    this.tally('demo', '--minutes', minutes);
    await this.start('tallyd', ['--data', this.data], /node\.sock/); // logged once the node accepts commands
    for (const [name, role, of] of [['ada', 'operator'], ['ann', 'investor', 'ann'], ['bob', 'investor', 'bob']])
      this.tally('user', 'add', name, '--role', role, ...(of ? ['--of', of] : []), '--password-file', join(this.folder, 'password'));
    const said = await this.start('tally', ['console', '--data', this.data, '--listen', '127.0.0.1:0'], /http:\/\/127\.0\.0\.1:(\d+)\//);
    this.port = Number(said[1]);
    await this.begin_proxy();
    this.browser = await chromium.launch({
      executablePath: process.env.TALLY_CHROMIUM,
      args: ['--disable-gpu', '--disable-quic', '--no-first-run', '--disable-background-networking', '--disable-component-update', '--disable-sync'],
    });
  }

  async end() {
    await this.browser?.close();
    this.proxy?.close();
    this.disconnect();
    for (const child of this.children.reverse()) {
      child.kill('SIGTERM');
      if (child.exitCode === null) await new Promise((over) => child.once('exit', over));
    }
    rmSync(this.folder, { recursive: true, force: true });
  }

  tally(...words) {
    return execFileSync(join(programs, 'tally'), [...words, '--data', this.data], { encoding: 'utf8', cwd: this.folder, stdio: ['ignore', 'pipe', 'pipe'] });
  }
  json(...words) {
    return JSON.parse(this.tally(...words, '--json'));
  }

  start(program, words, ready) {
    const child = spawn(join(programs, program), words, { cwd: this.folder, stdio: ['ignore', 'pipe', 'pipe'] });
    this.children.push(child);
    return new Promise((started, failed) => {
      let said = '';
      const hear = (piece) => {
        said += piece;
        const match = ready.exec(said);
        if (match) started(match);
      };
      child.stdout.on('data', hear);
      child.stderr.on('data', hear);
      child.once('exit', (code) => failed(new Error(`${program} ended with ${code}: ${said}`)));
    });
  }

  // Between browser and console, so that connections can be torn.
  begin_proxy() {
    this.proxy = createServer((near) => {
      const far = connect(this.port, '127.0.0.1');
      for (const socket of [near, far]) {
        this.cut.add(socket);
        socket.on('error', () => {});
        socket.on('close', () => {
          this.cut.delete(socket);
          near.destroy();
          far.destroy();
        });
      }
      near.pipe(far);
      far.pipe(near);
    });
    return new Promise((listening) => this.proxy.listen(0, '127.0.0.1', listening));
  }
  disconnect() {
    for (const socket of this.cut) socket.destroy();
  }

  async page(name) {
    const context = await this.browser.newContext();
    const page = await context.newPage();
    await page.goto(`http://127.0.0.1:${this.proxy.address().port}/`);
    await page.locator('input[autocomplete=username]').fill(name);
    await page.locator('input[type=password]').fill(password);
    await page.keyboard.press('Enter');
    await page.locator('nav a').first().waitFor();
    return page;
  }
}
