// IBKR's side of OAuth 1.0a. It shares no code with the adapter's side.
import * as crypto from "node:crypto";
import type { MockRequest } from "../../kit/mock_broker.js";

const consumerKey = "MOCKCONSU";
const accessToken = "0123456789abcdef0123";
const tokenLifeMs = 86_400_000;

export class MockOAuth {
  readonly credentials: Record<string, string>;
  tokensIssued = 0;
  private readonly secret = crypto.randomBytes(32);
  private readonly keys = crypto.generateKeyPairSync("rsa", { modulusLength: 2048 });
  private token?: { key: Buffer; expires: number };

  constructor() {
    const key = this.keys.privateKey.export({ type: "pkcs8", format: "pem" }).toString();
    const padding = crypto.constants.RSA_PKCS1_PADDING;
    const accessTokenSecret = crypto.publicEncrypt({ key: this.keys.publicKey, padding }, this.secret).toString("base64");
    const dhPrime = crypto.getDiffieHellman("modp14").getPrime("hex");
    this.credentials = { consumerKey, accessToken, accessTokenSecret, signatureKey: key, encryptionKey: key, dhPrime };
  }

  revoke(): void {
    this.token = undefined;
  }

  /** Returns undefined if the request's signature is wrong. */
  issueToken(request: MockRequest) {
    const { fields, base, signature } = this.read(request);
    const signed = Buffer.from(this.secret.toString("hex") + base);
    if (!base || !crypto.verify("sha256", signed, this.keys.publicKey, signature)) return undefined;
    const exchange = crypto.getDiffieHellman("modp14");
    const diffie_hellman_response = exchange.generateKeys("hex");
    const challenge = Buffer.from((fields.diffie_hellman_challenge ?? "").padStart(512, "0"), "hex");
    const shared = exchange.computeSecret(challenge);
    const digits = shared.subarray(shared.findIndex((byte) => byte !== 0));
    const hmacKey = (digits[0] ?? 0) < 128 ? digits : Buffer.concat([Buffer.of(0), digits]);
    this.token = { key: crypto.createHmac("sha1", hmacKey).update(this.secret).digest(), expires: Date.now() + tokenLifeMs };
    this.tokensIssued++;
    return {
      diffie_hellman_response,
      live_session_token_signature: crypto.createHmac("sha1", this.token.key).update(consumerKey).digest("hex"),
      live_session_token_expiration: this.token.expires,
    };
  }

  accepts(request: MockRequest): boolean {
    const { base, signature } = this.read(request);
    if (!base || !this.token || Date.now() > this.token.expires) return false;
    return crypto.createHmac("sha256", this.token.key).update(base).digest().equals(signature);
  }

  private read({ method, path, query, headers }: MockRequest) {
    const pairs = [...(headers.authorization ?? "").matchAll(/(\w+)="([^"]*)"/g)].map(([, name, value]) => [name, value]);
    const { realm, oauth_signature = "", ...fields }: Partial<Record<string, string>> = Object.fromEntries(pairs);
    const list = [...Object.entries(fields), ...new URLSearchParams(query)].map(([name, value]) => `${name}=${value}`).sort();
    const encoded = [`http://${headers.host}${path}`, list.join("&")].map((text) =>
      encodeURIComponent(text).replaceAll("%20", "+"),
    );
    const isOurs = realm === "limited_poa" && fields.oauth_consumer_key === consumerKey && fields.oauth_token === accessToken;
    const signature = Buffer.from(decodeURIComponent(oauth_signature), "base64");
    return { fields, base: isOurs ? [method, ...encoded].join("&") : "", signature };
  }
}
