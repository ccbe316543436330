// IBKR's variant of OAuth 1.0a. A Diffie-Hellman exchange, signed with RSA, gives a live session token. That token is the HMAC key
// of all other requests for a day.
import { constants, createHmac, createPrivateKey, type KeyObject, privateDecrypt, randomBytes, sign } from "node:crypto";
import { AdapterError } from "../../kit/protocol.js";

export const oauthKeyNames = ["consumerKey", "accessToken", "accessTokenSecret", "signatureKey", "encryptionKey", "dhPrime"];

export interface OAuthKeys {
  consumerKey: string;
  accessToken: string;
  /** The decrypted access token secret. */
  secret: Buffer;
  signatureKey: KeyObject;
  dhPrime: bigint;
}

export interface TokenResponse {
  diffie_hellman_response: string;
  live_session_token_signature: string;
  live_session_token_expiration: number;
}

type Fields = Record<string, string>;

/** Node.js refuses to remove PKCS #1 v1.5 padding, because of a timing attack. That needs ciphertexts from a stranger. */
export function decryptSecret(encrypted: string, key: KeyObject): Buffer {
  const block = privateDecrypt({ key, padding: constants.RSA_NO_PADDING }, Buffer.from(encrypted, "base64"));
  const end = block.indexOf(0, 2);
  if (block[0] !== 0 || block[1] !== 2 || end < 10) throw new Error("invalid padding");
  return block.subarray(end + 1);
}

export function readOAuthKeys(credentials: Fields): OAuthKeys {
  function read<Value>(name: string, expected: string, parse: (text: string) => Value): Value {
    const text = credentials[name];
    if (!text) throw new AdapterError("unsupported", `the key file lacks \`${name}\`. OAuth needs ${oauthKeyNames.join(", ")}`);
    try {
      return parse(text);
    } catch {
      throw new AdapterError("unsupported", `the key file's \`${name}\` must be ${expected}`);
    }
  }
  const privateKey = (name: string) => read(name, "a private RSA key in PEM format", (text) => createPrivateKey(text));
  const encryptionKey = privateKey("encryptionKey");
  return {
    consumerKey: read("consumerKey", "text", String),
    accessToken: read("accessToken", "text", String),
    secret: read("accessTokenSecret", "the secret that IBKR has encrypted for `encryptionKey`", (text) =>
      decryptSecret(text, encryptionKey),
    ),
    signatureKey: privateKey("signatureKey"),
    dhPrime: read("dhPrime", "a hexadecimal number", (text) => BigInt(`0x${text.replace(/[\s:]/g, "")}`)),
  };
}

export function modularPower(base: bigint, exponent: bigint, modulus: bigint): bigint {
  let result = 1n;
  for (const bit of exponent.toString(2)) result = (result * result * (bit === "1" ? base : 1n)) % modulus;
  return result;
}

/** The bytes of Java's BigInteger, which start with a zero if the highest bit is set. */
export function signedBytes(value: bigint): Buffer {
  const length = Math.floor(value.toString(2).length / 8) + 1;
  return Buffer.from(value.toString(16).padStart(2 * length, "0"), "hex");
}

export const percentEncode = (text: string): string =>
  encodeURIComponent(text)
    .replace(/[!'()*]/g, (character) => `%${character.charCodeAt(0).toString(16).toUpperCase()}`)
    .replaceAll("%20", "+");

/** Unlike in RFC 5849, the values are encoded only once. */
export function baseString(method: string, url: URL, fields: Fields): string {
  const all: Fields = { ...fields, ...Object.fromEntries(url.searchParams) };
  const pairs = Object.keys(all)
    .sort()
    .map((name) => `${name}=${all[name]}`);
  return [method, percentEncode(url.origin + url.pathname), percentEncode(pairs.join("&"))].join("&");
}

export const deriveToken = (sharedSecret: bigint, secret: Buffer): Buffer =>
  createHmac("sha1", signedBytes(sharedSecret)).update(secret).digest();

export const tokenSignature = (token: Buffer, consumerKey: string): string =>
  createHmac("sha1", token).update(consumerKey).digest("hex");

export const requestSignature = (token: Buffer, base: string): Buffer => createHmac("sha256", token).update(base).digest();

function authorization(keys: OAuthKeys, method: string, url: URL, own: Fields, signBase: (base: string) => Buffer): string {
  const fields: Fields = {
    ...own,
    oauth_consumer_key: keys.consumerKey,
    oauth_nonce: randomBytes(16).toString("hex"),
    oauth_timestamp: String(Math.floor(Date.now() / 1000)),
    oauth_token: keys.accessToken,
  };
  fields.oauth_signature = percentEncode(signBase(baseString(method, url, fields)).toString("base64"));
  const pairs = Object.entries(fields).map(([name, value]) => `${name}="${value}"`);
  return `OAuth realm="limited_poa", ${pairs.sort().join(", ")}`;
}

export const signRequest = (keys: OAuthKeys, token: Buffer, method: string, url: URL): string =>
  authorization(keys, method, url, { oauth_signature_method: "HMAC-SHA256" }, (base) => requestSignature(token, base));

/** `post` sends the request with the given Authorization header. */
export async function requestToken(keys: OAuthKeys, url: URL, post: (header: string) => Promise<TokenResponse>) {
  const exponent = BigInt(`0x${randomBytes(32).toString("hex")}`);
  const challenge = modularPower(2n, exponent, keys.dhPrime).toString(16);
  const fields = { oauth_signature_method: "RSA-SHA256", diffie_hellman_challenge: challenge };
  const signBase = (base: string) => sign("sha256", Buffer.from(keys.secret.toString("hex") + base), keys.signatureKey);
  const response = await post(authorization(keys, "POST", url, fields, signBase));
  const token = deriveToken(modularPower(BigInt(`0x${response.diffie_hellman_response}`), exponent, keys.dhPrime), keys.secret);
  if (tokenSignature(token, keys.consumerKey) !== response.live_session_token_signature)
    throw new AdapterError("unavailable", "IBKR has derived another session token. Check `dhPrime` in the key file");
  return { token, expires: response.live_session_token_expiration };
}
