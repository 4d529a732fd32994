/**
 * Logs in with a password, says when the session is due for renewal, and logs out.
 *
 * `TokenSource` sees to it that concurrent calls share one login. Private fields keep the password out of `console.log`.
 */

import { OPERATIONS } from "./_generated/operations.js";
import { isAccessTokenCreated } from "./_generated/shapes.js";
import { decoded } from "./calls.js";
import { type Answer, type Core, perform } from "./core.js";
import { ClientClosedError, ConfigurationError, ThemisError } from "./errors.js";
import { said, warn } from "./hooks.js";
import { checkName, checkToken, type ClientOptions } from "./options.js";

// The share of a session's lifetime after which it is renewed.
const RENEWAL_SHARE = 0.9;
const RENEWAL_RETRY_MS = 30_000;
// A node accepts five wrong passwords a minute, also from other programs on this machine.
const REFUSAL_PAUSE_MS = 60_000;
const LOGOUT_TIMEOUT_MS = 2000;

/** The password of a client, and the session that it has opened. */
export class PasswordLogin {
  readonly #body: string;
  #token: string | null = null;
  #renewAt = Infinity;
  #refusal: { readonly answer: Answer; readonly until: number } | null = null;
  #isEnded = false;

  private constructor(user: string, password: string) {
    this.#body = JSON.stringify({ user, password });
  }

  /** The login that a client's options ask for, if any; throws ConfigurationError. */
  static of({ user, password, token }: Partial<ClientOptions>): PasswordLogin | null {
    if (user === undefined && password === undefined) {
      return null;
    }
    if (user === undefined || typeof password !== "string" || password === "") {
      throw new ConfigurationError("user and password go together, and neither may be empty");
    }
    if (token !== undefined) {
      throw new ConfigurationError("give either token, or user and password");
    }
    return new PasswordLogin(checkName(user, "user"), password);
  }

  /** Open a session and return its token. A wrong password is not sent again for a minute. */
  async logIn(core: Core): Promise<string> {
    if (this.#isEnded) {
      throw new ClientClosedError("the client is closed", false);
    }
    const began = core.world.clock();
    if (this.#refusal !== null && began < this.#refusal.until) {
      throw this.#refusal.answer.error();
    }
    const answer = await perform(core, {
      operation: OPERATIONS.logIn,
      target: OPERATIONS.logIn.path,
      timeoutMs: core.options.timeoutMs,
      headers: { "Content-Type": "application/json" },
      body: this.#body,
      expected: new Set([401, 403]),
      anonymous: true,
    });
    if (answer.response.status >= 400) {
      this.#refusal = { answer, until: core.world.clock() + REFUSAL_PAUSE_MS };
      throw answer.error();
    }
    const session = decoded(core, answer, isAccessTokenCreated, "session");
    this.#token = checkToken(session.token);
    // Both times are the server's, so this machine's clock may be wrong.
    this.#renewAt = began + (Date.parse(session.expires_at) - Date.parse(session.created_at)) * RENEWAL_SHARE;
    return this.#token;
  }

  /** Whether the caller is to renew the session now. One caller is told so; the others go on with the old session. */
  claimRenewal(now: number): boolean {
    const isDue = now >= this.#renewAt;
    if (isDue) {
      this.#renewAt = now + RENEWAL_RETRY_MS;
    }
    return isDue;
  }

  /** End the session, and open no other. If no node answers, the session is left to expire. */
  async logOut(core: Core): Promise<void> {
    const token = this.#token;
    this.#isEnded = true;
    this.#token = null;
    if (token === null) {
      return;
    }
    try {
      await perform(core, {
        operation: OPERATIONS.logOut,
        target: OPERATIONS.logOut.path,
        timeoutMs: LOGOUT_TIMEOUT_MS,
        headers: { Authorization: `Bearer ${token}` },
        expected: new Set([401, 404]),
        anonymous: true,
      });
    } catch (error) {
      if (!(error instanceof ThemisError)) {
        throw error;
      }
      warn(`the session could not be ended: ${said(error)}`);
    }
  }
}
