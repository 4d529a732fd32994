// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import dev.themisdb.client.core.RequestBuilder;
import dev.themisdb.client.generated.AccessToken;
import dev.themisdb.client.generated.AccessTokenCreated;
import dev.themisdb.client.generated.AccessTokenList;
import dev.themisdb.client.generated.AccessTokenRevoked;
import dev.themisdb.client.generated.ErrorCode;
import dev.themisdb.client.generated.Operation;
import java.util.List;

/** The client's methods for sessions and API tokens. */
abstract class TokenCalls extends QuotaCalls {

  TokenCalls() {}

  /**
   * Lists sessions and API tokens.
   *
   * @return the tokens, in creation order
   */
  public List<AccessToken> listTokens() {
    return listTokens(CallOptions.DEFAULT);
  }

  /**
   * Lists sessions and API tokens.
   *
   * @param options the call options
   * @return the tokens, in creation order
   */
  public List<AccessToken> listTokens(CallOptions options) {
    return listTokens(ListTokensOptions.DEFAULT, options);
  }

  /**
   * Lists sessions and API tokens.
   *
   * @param arguments the optional arguments
   * @return the tokens, in creation order
   */
  public List<AccessToken> listTokens(ListTokensOptions arguments) {
    return listTokens(arguments, CallOptions.DEFAULT);
  }

  /**
   * Lists sessions and API tokens.
   *
   * <p>An admin of all namespaces sees everybody's; other users see their own.
   *
   * <p>Fails with {@link ErrorCode#USER_NOT_FOUND}, or an error common to all calls.
   *
   * @param arguments the optional arguments
   * @param options the call options
   * @return the tokens, in creation order
   */
  public List<AccessToken> listTokens(ListTokensOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.LIST_TOKENS, options);
    var userForm =
        RequestBuilder.pattern(
            "[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}([A-Za-z0-9_.+'-]{0,63}@[A-Za-z0-9.-]{1,127})?",
            "an e-mail address, or 1 to 63 letters, digits, _ . and -, the first not . or -");
    request.query("user", arguments.user(), userForm);
    return run(() -> request.send(core(), AccessTokenList.class, AccessTokenList::items));
  }

  /**
   * Creates an API token.
   *
   * @return a new session or API token, with its secret
   */
  public AccessTokenCreated createToken() {
    return createToken(CallOptions.DEFAULT);
  }

  /**
   * Creates an API token.
   *
   * @param options the call options
   * @return a new session or API token, with its secret
   */
  public AccessTokenCreated createToken(CallOptions options) {
    return createToken(CreateTokenOptions.DEFAULT, options);
  }

  /**
   * Creates an API token.
   *
   * @param arguments the optional arguments
   * @return a new session or API token, with its secret
   */
  public AccessTokenCreated createToken(CreateTokenOptions arguments) {
    return createToken(arguments, CallOptions.DEFAULT);
  }

  /**
   * Creates an API token.
   *
   * <p>An admin of all namespaces creates tokens for anybody. Other users create their own, but not
   * with a token that has a scope or expires sooner. The secret is returned only once. Repeating
   * the request creates another token.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#USER_NOT_FOUND}, {@link
   * ErrorCode#SAVED_QUERY_NOT_FOUND}, {@link ErrorCode#ACCESS_LIMIT}, or an error common to all
   * calls.
   *
   * @param arguments the optional arguments
   * @param options the call options
   * @return a new session or API token, with its secret
   */
  public AccessTokenCreated createToken(CreateTokenOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.CREATE_TOKEN, options);
    var userForm =
        RequestBuilder.pattern(
            "[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}([A-Za-z0-9_.+'-]{0,63}@[A-Za-z0-9.-]{1,127})?",
            "an e-mail address, or 1 to 63 letters, digits, _ . and -, the first not . or -");
    request.member("user", arguments.user(), userForm);
    request.member("ttl_s", RequestBuilder.seconds(arguments.ttl()), null);
    request.member("namespaces", arguments.namespaces(), null);
    request.member("read_only", arguments.readOnly(), null);
    request.member("description", arguments.description(), null);
    request.member("saved_query", arguments.savedQuery(), RequestBuilder.NAME);
    request.member("query_parameters", arguments.queryParameters(), null);
    return run(() -> request.send(core(), AccessTokenCreated.class));
  }

  /**
   * Revokes a session or an API token.
   *
   * @param tokenId the id of the token, as listed; not the token itself, which is a secret
   * @return its id
   */
  public String revokeToken(String tokenId) {
    return revokeToken(tokenId, CallOptions.DEFAULT);
  }

  /**
   * Revokes a session or an API token.
   *
   * <p>An admin of all namespaces revokes any; other users revoke their own. Repeating the request
   * returns token_not_found.
   *
   * <p>Fails with {@link ErrorCode#TOKEN_NOT_FOUND}, {@link ErrorCode#ADMIN_REQUIRED}, or an error
   * common to all calls.
   *
   * @param tokenId the id of the token, as listed; not the token itself, which is a secret
   * @param options the call options
   * @return its id
   */
  public String revokeToken(String tokenId, CallOptions options) {
    var request = new RequestBuilder(Operation.REVOKE_TOKEN, options);
    var tokenIdForm = RequestBuilder.pattern("[0-9a-f]{16}", "16 hexadecimal digits in lower case");
    request.path("token_id", tokenId, tokenIdForm);
    return run(() -> request.send(core(), AccessTokenRevoked.class, AccessTokenRevoked::revoked));
  }
}
