/** Converts TLS options to options of Node's HTTPS agent. */

import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import type { AgentOptions } from "node:https";
import { createSecureContext } from "node:tls";
import { ConfigurationError } from "../base/errors.js";
import { checkObject, checkOptionNames } from "../base/validation.js";
import type { TlsOptions } from "./options.js";

/** Reads and validates certificates and keys. Throws ConfigurationError, which never includes a key. */
export function tlsContext(tls: TlsOptions = {}): AgentOptions {
  checkObject(tls, "tls", '{ caFile: "ca.pem" }');
  checkOptionNames(tls, ["caFile", "certFile", "keyFile", "keyPassword", "ca", "cert", "key", "verify"]);
  const ca = tls.ca ?? read(tls.caFile, "caFile") ?? read(defaultCaFile(), "caFile (THEMIS_CA)");
  const cert = tls.cert ?? read(tls.certFile, "certFile");
  // The key may be in the same file as the certificate.
  const key = tls.key ?? read(tls.keyFile, "keyFile") ?? cert;
  const context = {
    minVersion: "TLSv1.2" as const,
    ...(ca === undefined ? {} : { ca }),
    ...(cert === undefined ? {} : { cert, key }),
    ...(tls.keyPassword === undefined ? {} : { passphrase: tls.keyPassword }),
  };
  try {
    checkAuthorities(ca);
    createSecureContext(context);
  } catch (error) {
    throw new ConfigurationError(`tls: ${(error as Error).message}`);
  }
  return { ...context, ALPNProtocols: ["http/1.1"], rejectUnauthorized: tls.verify ?? true };
}

/** Throws if `ca` contains no certificate. Node would accept it and then reject every server. */
function checkAuthorities(ca: string | undefined): X509Certificate | null {
  return ca === undefined ? null : new X509Certificate(ca);
}

function read(path: string | undefined, option: string): string | undefined {
  if (path === undefined) {
    return undefined;
  }
  try {
    return readFileSync(path, "utf8");
  } catch (error) {
    throw new ConfigurationError(`tls.${option} cannot be read: ${(error as Error).message}`);
  }
}

/** The default CA file, from THEMIS_CA. */
export function defaultCaFile(): string | undefined {
  const file = process.env["THEMIS_CA"];
  return file === "" ? undefined : file;
}
