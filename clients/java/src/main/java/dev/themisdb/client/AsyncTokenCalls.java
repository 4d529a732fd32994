// Generated from TokenCalls by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import dev.themisdb.client.core.RequestBuilder;
import dev.themisdb.client.generated.AccessToken;
import dev.themisdb.client.generated.AccessTokenCreated;
import dev.themisdb.client.generated.AccessTokenList;
import dev.themisdb.client.generated.AccessTokenRevoked;
import dev.themisdb.client.generated.ErrorCode;
import dev.themisdb.client.generated.Operation;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What a client can do with sessions and API tokens. */
abstract class AsyncTokenCalls extends AsyncQuotaCalls {

  AsyncTokenCalls() {}

  /**
   * Lists sessions and API tokens.
   *
   * @return the tokens, in creation order
   */
  public CompletableFuture<List<AccessToken>> listTokens() {
    return listTokens(CallOptions.DEFAULT);
  }

  /**
   * Lists sessions and API tokens.
   *
   * @param options the options of this call
   * @return the tokens, in creation order
   */
  public CompletableFuture<List<AccessToken>> listTokens(CallOptions options) {
    return listTokens(ListTokensOptions.DEFAULT, options);
  }

  /**
   * Lists sessions and API tokens.
   *
   * @param more what may be given beside that
   * @return the tokens, in creation order
   */
  public CompletableFuture<List<AccessToken>> listTokens(ListTokensOptions more) {
    return listTokens(more, CallOptions.DEFAULT);
  }

  /**
   * Lists sessions and API tokens.
   *
   * <p>An admin of all namespaces sees everybody's; other users see their own.
   *
   * <p>Fails with {@link ErrorCode#USER_NOT_FOUND}, or what any call fails with.
   *
   * @param more what may be given beside that
   * @param options the options of this call
   * @return the tokens, in creation order
   */
  public CompletableFuture<List<AccessToken>> listTokens(
      ListTokensOptions more, CallOptions options) {
    var ask = new RequestBuilder(Operation.LIST_TOKENS, options);
    ask.query("user", more.user(), RequestBuilder.NAME);
    return run(() -> ask.answer(core(), AccessTokenList.class, AccessTokenList::items));
  }

  /**
   * Creates an API token.
   *
   * @return a new session or API token, with its secret
   */
  public CompletableFuture<AccessTokenCreated> createToken() {
    return createToken(CallOptions.DEFAULT);
  }

  /**
   * Creates an API token.
   *
   * @param options the options of this call
   * @return a new session or API token, with its secret
   */
  public CompletableFuture<AccessTokenCreated> createToken(CallOptions options) {
    return createToken(CreateTokenOptions.DEFAULT, options);
  }

  /**
   * Creates an API token.
   *
   * @param more what may be given beside that
   * @return a new session or API token, with its secret
   */
  public CompletableFuture<AccessTokenCreated> createToken(CreateTokenOptions more) {
    return createToken(more, CallOptions.DEFAULT);
  }

  /**
   * Creates an API token.
   *
   * <p>An admin of all namespaces creates tokens for anybody. Other users create their own, but not
   * with a token that has a scope or expires sooner. The secret is returned only once. Repeating
   * the request creates another token.
   *
   * <p>Fails with {@link ErrorCode#USER_NOT_FOUND}, {@link ErrorCode#ACCESS_LIMIT}, or what any
   * call fails with.
   *
   * @param more what may be given beside that
   * @param options the options of this call
   * @return a new session or API token, with its secret
   */
  public CompletableFuture<AccessTokenCreated> createToken(
      CreateTokenOptions more, CallOptions options) {
    var ask = new RequestBuilder(Operation.CREATE_TOKEN, options);
    ask.member("user", more.user(), RequestBuilder.NAME);
    ask.member("ttl_s", RequestBuilder.seconds(more.ttl()), null);
    ask.member("namespaces", more.namespaces(), null);
    ask.member("read_only", more.readOnly(), null);
    ask.member("description", more.description(), null);
    return run(() -> ask.answer(core(), AccessTokenCreated.class));
  }

  /**
   * Revokes a session or an API token.
   *
   * @param tokenId the id of the token, as listed; not the token itself, which is a secret
   * @return its id
   */
  public CompletableFuture<String> revokeToken(String tokenId) {
    return revokeToken(tokenId, CallOptions.DEFAULT);
  }

  /**
   * Revokes a session or an API token.
   *
   * <p>An admin of all namespaces revokes any; other users revoke their own. Repeating the request
   * returns token_not_found.
   *
   * <p>Fails with {@link ErrorCode#TOKEN_NOT_FOUND}, or what any call fails with.
   *
   * @param tokenId the id of the token, as listed; not the token itself, which is a secret
   * @param options the options of this call
   * @return its id
   */
  public CompletableFuture<String> revokeToken(String tokenId, CallOptions options) {
    var ask = new RequestBuilder(Operation.REVOKE_TOKEN, options);
    var tokenIdForm = RequestBuilder.form("[0-9a-f]{16}", "16 hexadecimal digits in lower case");
    ask.path("token_id", tokenId, tokenIdForm);
    return run(() -> ask.answer(core(), AccessTokenRevoked.class, AccessTokenRevoked::revoked));
  }
}
