// Test fixture: a node with the demo account, its console, and a browser behind a proxy that can drop its connections. The user
// ada is an operator, and ann and bob are investors.
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { Fixture, log_in } from './fixture.mjs';

export class World extends Fixture {
  sockets = new Set();

  /** `length` is a number of minutes, or `--year`. */
  async begin(length = '400') {
    await this.open();
    this.data = join(this.folder, 'data');
    this.tally('demo', ...(length === '--year' ? [length] : ['--bars-count', length, '--profile', process.env.TALLY_PROFILE]));
    await this.start('tallyd', ['--data', this.data], /node\.sock/); // logged once the node accepts commands
    this.add_user(this.data, 'ada', 'operator');
    for (const name of ['ann', 'bob']) this.add_user(this.data, name, 'investor', name);
    const listening = /http:\/\/127\.0\.0\.1:(\d+)\//;
    const { match } = await this.start('tally', ['console', '--data', this.data, '--listen', '127.0.0.1:0'], listening);
    this.port = Number(match[1]);
    await this.begin_proxy();
    this.url = `http://127.0.0.1:${this.proxy.address().port}/`;
  }

  async end() {
    this.proxy?.close();
    this.disconnect();
    await super.end();
  }

  tally(...args) {
    return this.run(...args, '--data', this.data);
  }
  json(...args) {
    return JSON.parse(this.tally(...args, '--json'));
  }

  begin_proxy() {
    this.proxy = createServer((client) => {
      const upstream = connect(this.port, '127.0.0.1');
      for (const socket of [client, upstream]) {
        this.sockets.add(socket);
        socket.on('error', () => {});
        socket.on('close', () => {
          this.sockets.delete(socket);
          client.destroy();
          upstream.destroy();
        });
      }
      client.pipe(upstream);
      upstream.pipe(client);
    });
    return new Promise((listening) => this.proxy.listen(0, '127.0.0.1', listening));
  }
  disconnect() {
    for (const socket of this.sockets) socket.destroy();
  }

  /** A page on which the user has logged in. `options` are those of a Playwright context, such as `timezoneId`. */
  async page(name, options) {
    const page = await this.blank_page(this.url, options);
    await log_in(page, name);
    return page;
  }
}
