/** The options of the default transport. They need no types of Node, because applications compile against them. */

/** TLS settings (Node only). Certificates and keys are in PEM format. */
export interface TlsOptions {
  /** Path of the CA certificates to trust instead of the system's. Default: THEMIS_CA. */
  readonly caFile?: string;
  /** Path of the client certificate chain, for mutual TLS. */
  readonly certFile?: string;
  /** Path of the private key, if it is not in `certFile`. */
  readonly keyFile?: string;
  /** Passphrase of the private key. */
  readonly keyPassword?: string;
  /** The CA certificates as a string, instead of `caFile`. */
  readonly ca?: string;
  /** The client certificate chain as a string, instead of `certFile`. */
  readonly cert?: string;
  /** The private key as a string, instead of `keyFile`. */
  readonly key?: string;
  /** False disables certificate verification. This is insecure; use it only for testing. */
  readonly verify?: boolean;
}

/** Options of `NodeTransport`. */
export interface NodeTransportOptions {
  /** Server verification and client certificates. */
  readonly tls?: TlsOptions | undefined;
  /** Maximum number of connections per endpoint. Further requests wait, within their timeout. */
  readonly poolSize?: number | undefined;
  /** Timeout of one connection attempt, in milliseconds. */
  readonly connectTimeout?: number | undefined;
}
