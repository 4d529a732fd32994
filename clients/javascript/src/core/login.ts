/**
 * Password authentication: login, session renewal and logout.
 *
 * `TokenSource` makes concurrent calls share one login. Private fields keep the password out of `console.log`.
 */

import { OPERATIONS } from "../_generated/operations.js";
import { isAccessTokenCreated } from "../_generated/shapes.js";
import { ClientClosedError, ConfigurationError, ThemisError } from "../base/errors.js";
import { describeError, warn } from "../base/hooks.js";
import { checkToken, checkUserName } from "../base/validation.js";
import { decodeReply } from "./calls.js";
import { type CallReply, type ClientCore, perform } from "./core.js";
import type { ClientOptions } from "./options.js";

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
  #refusal: { readonly reply: CallReply; readonly until: number } | null = null;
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
      throw new ConfigurationError("user and password must both be set and non-empty");
    }
    if (token !== undefined) {
      throw new ConfigurationError("token cannot be combined with user and password");
    }
    return new PasswordLogin(checkUserName(user), password);
  }

  /** Open a session and return its token. A wrong password is not sent again for a minute. */
  async logIn(core: ClientCore): Promise<string> {
    if (this.#isEnded) {
      throw new ClientClosedError("the client is closed", false);
    }
    const began = core.runtime.clock();
    if (this.#refusal !== null && began < this.#refusal.until) {
      throw this.#refusal.reply.error();
    }
    const reply = await perform(core, {
      operation: OPERATIONS.logIn,
      target: OPERATIONS.logIn.path,
      timeoutMs: core.options.timeoutMs,
      headers: { "Content-Type": "application/json" },
      body: this.#body,
      expected: new Set([401, 403]),
      anonymous: true,
    });
    if (reply.response.status >= 400) {
      this.#refusal = { reply, until: core.runtime.clock() + REFUSAL_PAUSE_MS };
      throw reply.error();
    }
    const session = decodeReply(core, reply, isAccessTokenCreated, "session");
    this.#token = checkToken(session.token);
    // Both timestamps come from the server, so local clock skew does not matter.
    this.#renewAt = began + (Date.parse(session.expires_at) - Date.parse(session.created_at)) * RENEWAL_SHARE;
    return this.#token;
  }

  /** Whether the caller should renew the session now. Only one caller does; the others keep using the old session. */
  claimRenewal(now: number): boolean {
    const isDue = now >= this.#renewAt;
    if (isDue) {
      this.#renewAt = now + RENEWAL_RETRY_MS;
    }
    return isDue;
  }

  /** Ends the session and prevents further logins. If no node responds, the session is left to expire. */
  async logOut(core: ClientCore): Promise<void> {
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
      warn(`the session could not be ended: ${describeError(error)}`);
    }
  }
}
