// Generated from AccessCalls by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import dev.themisdb.client.core.RequestBuilder;
import dev.themisdb.client.generated.AccessMode;
import dev.themisdb.client.generated.AccessRefusalList;
import dev.themisdb.client.generated.AccessState;
import dev.themisdb.client.generated.AccessToken;
import dev.themisdb.client.generated.AccessTokenCreated;
import dev.themisdb.client.generated.AccessTokenList;
import dev.themisdb.client.generated.AccessTokenRevoked;
import dev.themisdb.client.generated.AuditPage;
import dev.themisdb.client.generated.AuditVerification;
import dev.themisdb.client.generated.Caller;
import dev.themisdb.client.generated.Dropped;
import dev.themisdb.client.generated.ErrorCode;
import dev.themisdb.client.generated.Grant;
import dev.themisdb.client.generated.GrantList;
import dev.themisdb.client.generated.Operation;
import dev.themisdb.client.generated.Quota;
import dev.themisdb.client.generated.QuotaList;
import dev.themisdb.client.generated.User;
import dev.themisdb.client.generated.UserList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What a client can do with users, grants and tokens. */
abstract class AsyncAccessCalls extends AsyncSeriesCalls {

  AsyncAccessCalls() {}

  /**
   * Logs in with a password.
   *
   * @param user the name
   * @param password the password
   * @return a new session or API token, with its secret
   */
  public CompletableFuture<AccessTokenCreated> logIn(String user, String password) {
    return logIn(user, password, CallOptions.DEFAULT);
  }

  /**
   * Logs in with a password.
   *
   * @param user the name
   * @param password the password
   * @param options the options of this call
   * @return a new session or API token, with its secret
   */
  public CompletableFuture<AccessTokenCreated> logIn(
      String user, String password, CallOptions options) {
    return logIn(user, password, LogInOptions.DEFAULT, options);
  }

  /**
   * Logs in with a password.
   *
   * @param user the name
   * @param password the password
   * @param more what may be given beside that
   * @return a new session or API token, with its secret
   */
  public CompletableFuture<AccessTokenCreated> logIn(
      String user, String password, LogInOptions more) {
    return logIn(user, password, more, CallOptions.DEFAULT);
  }

  /**
   * Logs in with a password.
   *
   * <p>Returns a session: a token that lasts 12 hours, and ends earlier with a logout or a new
   * password. Wrong passwords are limited per client address. A one-time password, such as that of
   * a new cluster's {@code admin}, needs {@code new_password}. An SDK client does not adopt the
   * session: to use one, create the client with a user and a password.
   *
   * @param user the name
   * @param password the password
   * @param more what may be given beside that
   * @param options the options of this call
   * @return a new session or API token, with its secret
   */
  public CompletableFuture<AccessTokenCreated> logIn(
      String user, String password, LogInOptions more, CallOptions options) {
    var ask = new RequestBuilder(Operation.LOG_IN, options);
    ask.member("user", user, RequestBuilder.NAME);
    ask.member("password", password, null);
    ask.member("new_password", more.newPassword(), null);
    return run(() -> ask.answer(core(), AccessTokenCreated.class));
  }

  /**
   * Ends the session of this request.
   *
   * @return its id
   */
  public CompletableFuture<String> logOut() {
    return logOut(CallOptions.DEFAULT);
  }

  /**
   * Ends the session of this request.
   *
   * <p>Without a session, also with an API token, it returns token_not_found.
   *
   * <p>Fails with {@link ErrorCode#TOKEN_NOT_FOUND}, or what any call fails with.
   *
   * @param options the options of this call
   * @return its id
   */
  public CompletableFuture<String> logOut(CallOptions options) {
    var ask = new RequestBuilder(Operation.LOG_OUT, options);
    return run(() -> ask.answer(core(), AccessTokenRevoked.class, AccessTokenRevoked::revoked));
  }

  /**
   * Describes the caller and its rights.
   *
   * @return who made a request, and what it may do
   */
  public CompletableFuture<Caller> whoAmI() {
    return whoAmI(CallOptions.DEFAULT);
  }

  /**
   * Describes the caller and its rights.
   *
   * <p>Unless the mode is {@code enforced}, it also answers without credentials, and every request
   * is allowed whatever the grants.
   *
   * @param options the options of this call
   * @return who made a request, and what it may do
   */
  public CompletableFuture<Caller> whoAmI(CallOptions options) {
    var ask = new RequestBuilder(Operation.WHO_AM_I, options);
    return run(() -> ask.answer(core(), Caller.class));
  }

  /**
   * Lists the users.
   *
   * @return the users, by name
   */
  public CompletableFuture<List<User>> listUsers() {
    return listUsers(CallOptions.DEFAULT);
  }

  /**
   * Lists the users.
   *
   * <p>Lists all users by name, with their grants.
   *
   * @param options the options of this call
   * @return the users, by name
   */
  public CompletableFuture<List<User>> listUsers(CallOptions options) {
    var ask = new RequestBuilder(Operation.LIST_USERS, options);
    return run(() -> ask.answer(core(), UserList.class, UserList::items));
  }

  /**
   * Creates a user.
   *
   * @param name its name
   * @return a user
   */
  public CompletableFuture<User> createUser(String name) {
    return createUser(name, CallOptions.DEFAULT);
  }

  /**
   * Creates a user.
   *
   * @param name its name
   * @param options the options of this call
   * @return a user
   */
  public CompletableFuture<User> createUser(String name, CallOptions options) {
    return createUser(name, CreateUserOptions.DEFAULT, options);
  }

  /**
   * Creates a user.
   *
   * @param name its name
   * @param more what may be given beside that
   * @return a user
   */
  public CompletableFuture<User> createUser(String name, CreateUserOptions more) {
    return createUser(name, more, CallOptions.DEFAULT);
  }

  /**
   * Creates a user.
   *
   * <p>A new user has no grants. One without a password uses API tokens or a client certificate.
   *
   * <p>Fails with {@link ErrorCode#USER_EXISTS}, {@link ErrorCode#ACCESS_LIMIT}, or what any call
   * fails with.
   *
   * @param name its name
   * @param more what may be given beside that
   * @param options the options of this call
   * @return a user
   */
  public CompletableFuture<User> createUser(
      String name, CreateUserOptions more, CallOptions options) {
    var ask = new RequestBuilder(Operation.CREATE_USER, options);
    ask.member("name", name, RequestBuilder.NAME);
    ask.member("password", more.password(), null);
    return run(() -> ask.answer(core(), User.class));
  }

  /**
   * Removes a user.
   *
   * @param user the name of the user
   * @return the name
   */
  public CompletableFuture<String> removeUser(String user) {
    return removeUser(user, CallOptions.DEFAULT);
  }

  /**
   * Removes a user.
   *
   * <p>Its sessions, tokens and running queries end. Repeating the request returns user_not_found.
   *
   * <p>Fails with {@link ErrorCode#USER_NOT_FOUND}, {@link ErrorCode#ADMIN_REQUIRED}, or what any
   * call fails with.
   *
   * @param user the name of the user
   * @param options the options of this call
   * @return the name
   */
  public CompletableFuture<String> removeUser(String user, CallOptions options) {
    var ask = new RequestBuilder(Operation.REMOVE_USER, options);
    ask.path("user", user, RequestBuilder.NAME);
    return run(() -> ask.answer(core(), Dropped.class, Dropped::dropped));
  }

  /**
   * Sets the password of a user.
   *
   * @param user the name of the user
   * @param password the new password
   * @return a user
   */
  public CompletableFuture<User> setPassword(String user, String password) {
    return setPassword(user, password, CallOptions.DEFAULT);
  }

  /**
   * Sets the password of a user.
   *
   * @param user the name of the user
   * @param password the new password
   * @param options the options of this call
   * @return a user
   */
  public CompletableFuture<User> setPassword(String user, String password, CallOptions options) {
    return setPassword(user, password, SetPasswordOptions.DEFAULT, options);
  }

  /**
   * Sets the password of a user.
   *
   * @param user the name of the user
   * @param password the new password
   * @param more what may be given beside that
   * @return a user
   */
  public CompletableFuture<User> setPassword(
      String user, String password, SetPasswordOptions more) {
    return setPassword(user, password, more, CallOptions.DEFAULT);
  }

  /**
   * Sets the password of a user.
   *
   * <p>An admin of all namespaces sets any password; other users set their own, and give the
   * current one. All sessions of the user end. API tokens stay valid.
   *
   * <p>Fails with {@link ErrorCode#USER_NOT_FOUND}, or what any call fails with.
   *
   * @param user the name of the user
   * @param password the new password
   * @param more what may be given beside that
   * @param options the options of this call
   * @return a user
   */
  public CompletableFuture<User> setPassword(
      String user, String password, SetPasswordOptions more, CallOptions options) {
    var ask = new RequestBuilder(Operation.SET_PASSWORD, options);
    ask.path("user", user, RequestBuilder.NAME);
    ask.member("password", password, null);
    ask.member("current_password", more.currentPassword(), null);
    return run(() -> ask.answer(core(), User.class));
  }

  /**
   * Lists the grants.
   *
   * @return the grants, by user and namespace
   */
  public CompletableFuture<List<Grant>> listGrants() {
    return listGrants(CallOptions.DEFAULT);
  }

  /**
   * Lists the grants.
   *
   * <p>Lists the grants in the namespaces of which the caller is an admin, by user.
   *
   * @param options the options of this call
   * @return the grants, by user and namespace
   */
  public CompletableFuture<List<Grant>> listGrants(CallOptions options) {
    var ask = new RequestBuilder(Operation.LIST_GRANTS, options);
    return run(() -> ask.answer(core(), GrantList.class, GrantList::items));
  }

  /**
   * Gives a user a role.
   *
   * @param user the name of the user
   * @param role the role, an {@code AccessRole}
   * @return the grants, by user and namespace
   */
  public CompletableFuture<List<Grant>> grantRole(String user, String role) {
    return grantRole(user, role, CallOptions.DEFAULT);
  }

  /**
   * Gives a user a role.
   *
   * @param user the name of the user
   * @param role the role, an {@code AccessRole}
   * @param options the options of this call
   * @return the grants, by user and namespace
   */
  public CompletableFuture<List<Grant>> grantRole(String user, String role, CallOptions options) {
    return grantRole(user, role, GrantRoleOptions.DEFAULT, options);
  }

  /**
   * Gives a user a role.
   *
   * @param user the name of the user
   * @param role the role, an {@code AccessRole}
   * @param more what may be given beside that
   * @return the grants, by user and namespace
   */
  public CompletableFuture<List<Grant>> grantRole(String user, String role, GrantRoleOptions more) {
    return grantRole(user, role, more, CallOptions.DEFAULT);
  }

  /**
   * Gives a user a role.
   *
   * <p>The caller must be an admin of the namespace; for {@code *} and for the role operator, of
   * all. Grants add up. They name a namespace that need not exist, and outlast its drop.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#USER_NOT_FOUND}, {@link
   * ErrorCode#ACCESS_LIMIT}, or what any call fails with.
   *
   * @param user the name of the user
   * @param role the role, an {@code AccessRole}
   * @param more what may be given beside that
   * @param options the options of this call
   * @return the grants, by user and namespace
   */
  public CompletableFuture<List<Grant>> grantRole(
      String user, String role, GrantRoleOptions more, CallOptions options) {
    var ask = new RequestBuilder(Operation.GRANT_ROLE, options);
    ask.path("user", user, RequestBuilder.NAME);
    var roleForm =
        RequestBuilder.form("(reader|writer|admin|operator)", "reader, writer, admin or operator");
    ask.path("role", role, roleForm);
    var namespaceForm =
        RequestBuilder.form(
            "(\\*|[A-Za-z0-9_][A-Za-z0-9_.-]{0,62})", "the name of a namespace, or * for all");
    ask.query("namespace", more.namespace(), namespaceForm);
    return run(() -> ask.answer(core(), GrantList.class, GrantList::items));
  }

  /**
   * Takes a role from a user.
   *
   * @param user the name of the user
   * @param role the role, an {@code AccessRole}
   * @return the grants, by user and namespace
   */
  public CompletableFuture<List<Grant>> revokeRole(String user, String role) {
    return revokeRole(user, role, CallOptions.DEFAULT);
  }

  /**
   * Takes a role from a user.
   *
   * @param user the name of the user
   * @param role the role, an {@code AccessRole}
   * @param options the options of this call
   * @return the grants, by user and namespace
   */
  public CompletableFuture<List<Grant>> revokeRole(String user, String role, CallOptions options) {
    return revokeRole(user, role, RevokeRoleOptions.DEFAULT, options);
  }

  /**
   * Takes a role from a user.
   *
   * @param user the name of the user
   * @param role the role, an {@code AccessRole}
   * @param more what may be given beside that
   * @return the grants, by user and namespace
   */
  public CompletableFuture<List<Grant>> revokeRole(
      String user, String role, RevokeRoleOptions more) {
    return revokeRole(user, role, more, CallOptions.DEFAULT);
  }

  /**
   * Takes a role from a user.
   *
   * <p>Removes exactly this grant; the user's others stay. Repeating the request returns
   * grant_not_found.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#USER_NOT_FOUND}, {@link
   * ErrorCode#GRANT_NOT_FOUND}, {@link ErrorCode#ADMIN_REQUIRED}, or what any call fails with.
   *
   * @param user the name of the user
   * @param role the role, an {@code AccessRole}
   * @param more what may be given beside that
   * @param options the options of this call
   * @return the grants, by user and namespace
   */
  public CompletableFuture<List<Grant>> revokeRole(
      String user, String role, RevokeRoleOptions more, CallOptions options) {
    var ask = new RequestBuilder(Operation.REVOKE_ROLE, options);
    ask.path("user", user, RequestBuilder.NAME);
    var roleForm =
        RequestBuilder.form("(reader|writer|admin|operator)", "reader, writer, admin or operator");
    ask.path("role", role, roleForm);
    var namespaceForm =
        RequestBuilder.form(
            "(\\*|[A-Za-z0-9_][A-Za-z0-9_.-]{0,62})", "the name of a namespace, or * for all");
    ask.query("namespace", more.namespace(), namespaceForm);
    return run(() -> ask.answer(core(), GrantList.class, GrantList::items));
  }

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

  /**
   * Sets the access mode of the cluster.
   *
   * @param mode the mode
   * @return the mode
   */
  public CompletableFuture<String> setAccessMode(AccessMode mode) {
    return setAccessMode(mode, CallOptions.DEFAULT);
  }

  /**
   * Sets the access mode of the cluster.
   *
   * <p>{@code enforced} is refused unless an admin of all namespaces has a password, a token or a
   * client certificate.
   *
   * <p>Fails with {@link ErrorCode#ADMIN_REQUIRED}, or what any call fails with.
   *
   * @param mode the mode
   * @param options the options of this call
   * @return the mode
   */
  public CompletableFuture<String> setAccessMode(AccessMode mode, CallOptions options) {
    var ask = new RequestBuilder(Operation.SET_ACCESS_MODE, options);
    ask.member("mode", mode, null);
    return run(() -> ask.answer(core(), AccessState.class, AccessState::mode));
  }

  /**
   * Lists what was refused, or would have been.
   *
   * @return the refusals of the cluster
   */
  public CompletableFuture<AccessRefusalList> listRefusals() {
    return listRefusals(CallOptions.DEFAULT);
  }

  /**
   * Lists what was refused, or would have been.
   *
   * <p>In the mode {@code observe} this shows whom {@code enforced} would lock out. Each node
   * counts in memory, since its start.
   *
   * @param options the options of this call
   * @return the refusals of the cluster
   */
  public CompletableFuture<AccessRefusalList> listRefusals(CallOptions options) {
    var ask = new RequestBuilder(Operation.LIST_REFUSALS, options);
    return run(() -> ask.answer(core(), AccessRefusalList.class));
  }

  /**
   * Lists the quotas, with their usage.
   *
   * @return the quotas, by namespace
   */
  public CompletableFuture<List<Quota>> listQuotas() {
    return listQuotas(CallOptions.DEFAULT);
  }

  /**
   * Lists the quotas, with their usage.
   *
   * <p>Lists the namespaces that have a quota, by name: all for an operator, otherwise those that
   * the caller may read.
   *
   * @param options the options of this call
   * @return the quotas, by namespace
   */
  public CompletableFuture<List<Quota>> listQuotas(CallOptions options) {
    var ask = new RequestBuilder(Operation.LIST_QUOTAS, options);
    return run(() -> ask.answer(core(), QuotaList.class, QuotaList::items));
  }

  /**
   * Shows the quota and the usage of a namespace.
   *
   * @param namespace the name of the namespace
   * @return the quota of a namespace
   */
  public CompletableFuture<Quota> getQuota(String namespace) {
    return getQuota(namespace, CallOptions.DEFAULT);
  }

  /**
   * Shows the quota and the usage of a namespace.
   *
   * <p>For operators, and for users who may read the namespace. Without a quota, {@code limits} is
   * empty.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, or what any call fails with.
   *
   * @param namespace the name of the namespace
   * @param options the options of this call
   * @return the quota of a namespace
   */
  public CompletableFuture<Quota> getQuota(String namespace, CallOptions options) {
    var ask = new RequestBuilder(Operation.GET_QUOTA, options);
    ask.path("namespace", namespace, RequestBuilder.NAME);
    return run(() -> ask.answer(core(), Quota.class));
  }

  /**
   * Sets the quota of a namespace.
   *
   * @param namespace the name of the namespace
   * @return the quota of a namespace
   */
  public CompletableFuture<Quota> setQuota(String namespace) {
    return setQuota(namespace, CallOptions.DEFAULT);
  }

  /**
   * Sets the quota of a namespace.
   *
   * @param namespace the name of the namespace
   * @param options the options of this call
   * @return the quota of a namespace
   */
  public CompletableFuture<Quota> setQuota(String namespace, CallOptions options) {
    return setQuota(namespace, SetQuotaOptions.DEFAULT, options);
  }

  /**
   * Sets the quota of a namespace.
   *
   * @param namespace the name of the namespace
   * @param more what may be given beside that
   * @return the quota of a namespace
   */
  public CompletableFuture<Quota> setQuota(String namespace, SetQuotaOptions more) {
    return setQuota(namespace, more, CallOptions.DEFAULT);
  }

  /**
   * Sets the quota of a namespace.
   *
   * <p>Replaces all its limits; one that is left out is removed. A limit below the usage deletes
   * nothing.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, or what any call fails with.
   *
   * @param namespace the name of the namespace
   * @param more what may be given beside that
   * @param options the options of this call
   * @return the quota of a namespace
   */
  public CompletableFuture<Quota> setQuota(
      String namespace, SetQuotaOptions more, CallOptions options) {
    var ask = new RequestBuilder(Operation.SET_QUOTA, options);
    ask.path("namespace", namespace, RequestBuilder.NAME);
    ask.member("stored_bytes", more.storedBytes(), null);
    ask.member("collections", more.collections(), null);
    ask.member("requests_per_s", RequestBuilder.seconds(more.requestsPer()), null);
    ask.member("concurrent_queries", more.concurrentQueries(), null);
    return run(() -> ask.answer(core(), Quota.class));
  }

  /**
   * Removes the quota of a namespace.
   *
   * @param namespace the name of the namespace
   * @return the name
   */
  public CompletableFuture<String> clearQuota(String namespace) {
    return clearQuota(namespace, CallOptions.DEFAULT);
  }

  /**
   * Removes the quota of a namespace.
   *
   * <p>It also succeeds if the namespace has none.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, or what any call fails with.
   *
   * @param namespace the name of the namespace
   * @param options the options of this call
   * @return the name
   */
  public CompletableFuture<String> clearQuota(String namespace, CallOptions options) {
    var ask = new RequestBuilder(Operation.CLEAR_QUOTA, options);
    ask.path("namespace", namespace, RequestBuilder.NAME);
    return run(() -> ask.answer(core(), Dropped.class, Dropped::dropped));
  }

  /**
   * Reads the audit log.
   *
   * @return a page of the audit log
   */
  public CompletableFuture<AuditPage> listAuditEvents() {
    return listAuditEvents(CallOptions.DEFAULT);
  }

  /**
   * Reads the audit log.
   *
   * @param options the options of this call
   * @return a page of the audit log
   */
  public CompletableFuture<AuditPage> listAuditEvents(CallOptions options) {
    return listAuditEvents(ListAuditEventsOptions.DEFAULT, options);
  }

  /**
   * Reads the audit log.
   *
   * @param more what may be given beside that
   * @return a page of the audit log
   */
  public CompletableFuture<AuditPage> listAuditEvents(ListAuditEventsOptions more) {
    return listAuditEvents(more, CallOptions.DEFAULT);
  }

  /**
   * Reads the audit log.
   *
   * <p>Merges the logs of all nodes, the latest event first. An admin of a namespace gets only the
   * events of that namespace.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, or what any call fails with.
   *
   * @param more what may be given beside that
   * @param options the options of this call
   * @return a page of the audit log
   */
  public CompletableFuture<AuditPage> listAuditEvents(
      ListAuditEventsOptions more, CallOptions options) {
    var ask = new RequestBuilder(Operation.LIST_AUDIT_EVENTS, options);
    ask.query("namespace", more.namespace(), RequestBuilder.NAME);
    ask.query("user", more.user(), null);
    ask.query("kind", more.kind(), null);
    ask.query("operation", more.operation(), null);
    ask.query("since", more.since(), null);
    ask.query("until", more.until(), null);
    var pageForm = RequestBuilder.form("[A-Za-z0-9_=-]+", "letters, digits, _ = and - only");
    ask.query("page", more.page(), pageForm);
    return run(() -> ask.answer(core(), AuditPage.class));
  }

  /**
   * Verifys the hash chains of the audit log.
   *
   * @return the result of verifying the audit log
   */
  public CompletableFuture<AuditVerification> verifyAuditLog() {
    return verifyAuditLog(CallOptions.DEFAULT);
  }

  /**
   * Verifys the hash chains of the audit log.
   *
   * @param options the options of this call
   * @return the result of verifying the audit log
   */
  public CompletableFuture<AuditVerification> verifyAuditLog(CallOptions options) {
    return verifyAuditLog(VerifyAuditLogOptions.DEFAULT, options);
  }

  /**
   * Verifys the hash chains of the audit log.
   *
   * @param more what may be given beside that
   * @return the result of verifying the audit log
   */
  public CompletableFuture<AuditVerification> verifyAuditLog(VerifyAuditLogOptions more) {
    return verifyAuditLog(more, CallOptions.DEFAULT);
  }

  /**
   * Verifys the hash chains of the audit log.
   *
   * <p>Each node reads all its audit files. Whoever can write them can also compute a new chain, so
   * keep the heads elsewhere, and pass them in later.
   *
   * @param more what may be given beside that
   * @param options the options of this call
   * @return the result of verifying the audit log
   */
  public CompletableFuture<AuditVerification> verifyAuditLog(
      VerifyAuditLogOptions more, CallOptions options) {
    var ask = new RequestBuilder(Operation.VERIFY_AUDIT_LOG, options);
    ask.query("heads", more.heads(), null);
    return run(() -> ask.answer(core(), AuditVerification.class));
  }
}
