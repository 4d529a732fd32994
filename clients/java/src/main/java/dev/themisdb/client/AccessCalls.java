// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import dev.themisdb.client.core.RequestBuilder;
import dev.themisdb.client.generated.AccessMode;
import dev.themisdb.client.generated.AccessRefusalList;
import dev.themisdb.client.generated.AccessState;
import dev.themisdb.client.generated.ErrorCode;
import dev.themisdb.client.generated.Grant;
import dev.themisdb.client.generated.GrantList;
import dev.themisdb.client.generated.Operation;
import dev.themisdb.client.generated.User;
import dev.themisdb.client.generated.UserList;
import dev.themisdb.client.generated.UserRemoved;
import java.util.List;

/** The client's methods for users and grants. */
abstract class AccessCalls extends TokenCalls {

  AccessCalls() {}

  /**
   * Lists the users.
   *
   * @return the users, by name
   */
  public List<User> listUsers() {
    return listUsers(CallOptions.DEFAULT);
  }

  /**
   * Lists the users.
   *
   * <p>Lists all users by name, with their grants.
   *
   * @param options the call options
   * @return the users, by name
   */
  public List<User> listUsers(CallOptions options) {
    var request = new RequestBuilder(Operation.LIST_USERS, options);
    return run(() -> request.send(core(), UserList.class, UserList::items));
  }

  /**
   * Creates a user.
   *
   * @param name its name
   * @return a user
   */
  public User createUser(String name) {
    return createUser(name, CallOptions.DEFAULT);
  }

  /**
   * Creates a user.
   *
   * @param name its name
   * @param options the call options
   * @return a user
   */
  public User createUser(String name, CallOptions options) {
    return createUser(name, CreateUserOptions.DEFAULT, options);
  }

  /**
   * Creates a user.
   *
   * @param name its name
   * @param arguments the optional arguments
   * @return a user
   */
  public User createUser(String name, CreateUserOptions arguments) {
    return createUser(name, arguments, CallOptions.DEFAULT);
  }

  /**
   * Creates a user.
   *
   * <p>A new user has no grants. One without a password uses API tokens or a client certificate.
   *
   * <p>Fails with {@link ErrorCode#USER_EXISTS}, {@link ErrorCode#ACCESS_LIMIT}, or an error common
   * to all calls.
   *
   * @param name its name
   * @param arguments the optional arguments
   * @param options the call options
   * @return a user
   */
  public User createUser(String name, CreateUserOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.CREATE_USER, options);
    var nameForm =
        RequestBuilder.pattern(
            "[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}([A-Za-z0-9_.+'-]{0,63}@[A-Za-z0-9.-]{1,127})?",
            "an e-mail address, or 1 to 63 letters, digits, _ . and -, the first not . or -");
    request.member("name", name, nameForm);
    request.member("password", arguments.password(), null);
    return run(() -> request.send(core(), User.class));
  }

  /**
   * Removes a user.
   *
   * @param user the name of the user
   * @return the name
   */
  public String removeUser(String user) {
    return removeUser(user, CallOptions.DEFAULT);
  }

  /**
   * Removes a user.
   *
   * <p>Its sessions, tokens and running queries end. Repeating the request returns user_not_found.
   *
   * <p>Fails with {@link ErrorCode#USER_NOT_FOUND}, {@link ErrorCode#ADMIN_REQUIRED}, or an error
   * common to all calls.
   *
   * @param user the name of the user
   * @param options the call options
   * @return the name
   */
  public String removeUser(String user, CallOptions options) {
    var request = new RequestBuilder(Operation.REMOVE_USER, options);
    var userForm =
        RequestBuilder.pattern(
            "[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}([A-Za-z0-9_.+'-]{0,63}@[A-Za-z0-9.-]{1,127})?",
            "an e-mail address, or 1 to 63 letters, digits, _ . and -, the first not . or -");
    request.path("user", user, userForm);
    return run(() -> request.send(core(), UserRemoved.class, UserRemoved::dropped));
  }

  /**
   * Sets the password of a user.
   *
   * @param user the name of the user
   * @param password the new password
   * @return a user
   */
  public User setPassword(String user, String password) {
    return setPassword(user, password, CallOptions.DEFAULT);
  }

  /**
   * Sets the password of a user.
   *
   * @param user the name of the user
   * @param password the new password
   * @param options the call options
   * @return a user
   */
  public User setPassword(String user, String password, CallOptions options) {
    return setPassword(user, password, SetPasswordOptions.DEFAULT, options);
  }

  /**
   * Sets the password of a user.
   *
   * @param user the name of the user
   * @param password the new password
   * @param arguments the optional arguments
   * @return a user
   */
  public User setPassword(String user, String password, SetPasswordOptions arguments) {
    return setPassword(user, password, arguments, CallOptions.DEFAULT);
  }

  /**
   * Sets the password of a user.
   *
   * <p>An admin of all namespaces sets any password; other users set their own, and give the
   * current one. All sessions of the user end. API tokens stay valid.
   *
   * <p>Fails with {@link ErrorCode#USER_NOT_FOUND}, or an error common to all calls.
   *
   * @param user the name of the user
   * @param password the new password
   * @param arguments the optional arguments
   * @param options the call options
   * @return a user
   */
  public User setPassword(
      String user, String password, SetPasswordOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.SET_PASSWORD, options);
    var userForm =
        RequestBuilder.pattern(
            "[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}([A-Za-z0-9_.+'-]{0,63}@[A-Za-z0-9.-]{1,127})?",
            "an e-mail address, or 1 to 63 letters, digits, _ . and -, the first not . or -");
    request.path("user", user, userForm);
    request.member("password", password, null);
    request.member("current_password", arguments.currentPassword(), null);
    return run(() -> request.send(core(), User.class));
  }

  /**
   * Lists the grants.
   *
   * @return the grants, by user and namespace
   */
  public List<Grant> listGrants() {
    return listGrants(CallOptions.DEFAULT);
  }

  /**
   * Lists the grants.
   *
   * <p>Lists the grants in the namespaces of which the caller is an admin, by user.
   *
   * @param options the call options
   * @return the grants, by user and namespace
   */
  public List<Grant> listGrants(CallOptions options) {
    var request = new RequestBuilder(Operation.LIST_GRANTS, options);
    return run(() -> request.send(core(), GrantList.class, GrantList::items));
  }

  /**
   * Gives a user a role.
   *
   * @param user the name of the user
   * @param role the role, an {@code AccessRole}
   * @return the grants, by user and namespace
   */
  public List<Grant> grantRole(String user, String role) {
    return grantRole(user, role, CallOptions.DEFAULT);
  }

  /**
   * Gives a user a role.
   *
   * @param user the name of the user
   * @param role the role, an {@code AccessRole}
   * @param options the call options
   * @return the grants, by user and namespace
   */
  public List<Grant> grantRole(String user, String role, CallOptions options) {
    return grantRole(user, role, GrantRoleOptions.DEFAULT, options);
  }

  /**
   * Gives a user a role.
   *
   * @param user the name of the user
   * @param role the role, an {@code AccessRole}
   * @param arguments the optional arguments
   * @return the grants, by user and namespace
   */
  public List<Grant> grantRole(String user, String role, GrantRoleOptions arguments) {
    return grantRole(user, role, arguments, CallOptions.DEFAULT);
  }

  /**
   * Gives a user a role.
   *
   * <p>The caller must be an admin of the namespace; for {@code *} and for the role operator, of
   * all. Grants add up. They name a namespace that need not exist, and end with its drop.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#USER_NOT_FOUND}, {@link
   * ErrorCode#ACCESS_LIMIT}, or an error common to all calls.
   *
   * @param user the name of the user
   * @param role the role, an {@code AccessRole}
   * @param arguments the optional arguments
   * @param options the call options
   * @return the grants, by user and namespace
   */
  public List<Grant> grantRole(
      String user, String role, GrantRoleOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.GRANT_ROLE, options);
    var userForm =
        RequestBuilder.pattern(
            "[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}([A-Za-z0-9_.+'-]{0,63}@[A-Za-z0-9.-]{1,127})?",
            "an e-mail address, or 1 to 63 letters, digits, _ . and -, the first not . or -");
    request.path("user", user, userForm);
    var roleForm =
        RequestBuilder.pattern(
            "(reader|writer|admin|operator)", "reader, writer, admin or operator");
    request.path("role", role, roleForm);
    var namespaceForm =
        RequestBuilder.pattern(
            "(\\*|[A-Za-z0-9_][A-Za-z0-9_.-]{0,62})", "the name of a namespace, or * for all");
    request.query("namespace", arguments.namespace(), namespaceForm);
    return run(() -> request.send(core(), GrantList.class, GrantList::items));
  }

  /**
   * Takes a role from a user.
   *
   * @param user the name of the user
   * @param role the role, an {@code AccessRole}
   * @return the grants, by user and namespace
   */
  public List<Grant> revokeRole(String user, String role) {
    return revokeRole(user, role, CallOptions.DEFAULT);
  }

  /**
   * Takes a role from a user.
   *
   * @param user the name of the user
   * @param role the role, an {@code AccessRole}
   * @param options the call options
   * @return the grants, by user and namespace
   */
  public List<Grant> revokeRole(String user, String role, CallOptions options) {
    return revokeRole(user, role, RevokeRoleOptions.DEFAULT, options);
  }

  /**
   * Takes a role from a user.
   *
   * @param user the name of the user
   * @param role the role, an {@code AccessRole}
   * @param arguments the optional arguments
   * @return the grants, by user and namespace
   */
  public List<Grant> revokeRole(String user, String role, RevokeRoleOptions arguments) {
    return revokeRole(user, role, arguments, CallOptions.DEFAULT);
  }

  /**
   * Takes a role from a user.
   *
   * <p>Removes exactly this grant; the user's others stay. Repeating the request returns
   * grant_not_found.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#USER_NOT_FOUND}, {@link
   * ErrorCode#GRANT_NOT_FOUND}, {@link ErrorCode#ADMIN_REQUIRED}, or an error common to all calls.
   *
   * @param user the name of the user
   * @param role the role, an {@code AccessRole}
   * @param arguments the optional arguments
   * @param options the call options
   * @return the grants, by user and namespace
   */
  public List<Grant> revokeRole(
      String user, String role, RevokeRoleOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.REVOKE_ROLE, options);
    var userForm =
        RequestBuilder.pattern(
            "[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}([A-Za-z0-9_.+'-]{0,63}@[A-Za-z0-9.-]{1,127})?",
            "an e-mail address, or 1 to 63 letters, digits, _ . and -, the first not . or -");
    request.path("user", user, userForm);
    var roleForm =
        RequestBuilder.pattern(
            "(reader|writer|admin|operator)", "reader, writer, admin or operator");
    request.path("role", role, roleForm);
    var namespaceForm =
        RequestBuilder.pattern(
            "(\\*|[A-Za-z0-9_][A-Za-z0-9_.-]{0,62})", "the name of a namespace, or * for all");
    request.query("namespace", arguments.namespace(), namespaceForm);
    return run(() -> request.send(core(), GrantList.class, GrantList::items));
  }

  /**
   * Sets the access mode of the cluster.
   *
   * @param mode the mode
   * @return the mode
   */
  public String setAccessMode(AccessMode mode) {
    return setAccessMode(mode, CallOptions.DEFAULT);
  }

  /**
   * Sets the access mode of the cluster.
   *
   * <p>{@code enforced} is refused unless an admin of all namespaces has a password, a token or a
   * client certificate.
   *
   * <p>Fails with {@link ErrorCode#ADMIN_REQUIRED}, or an error common to all calls.
   *
   * @param mode the mode
   * @param options the call options
   * @return the mode
   */
  public String setAccessMode(AccessMode mode, CallOptions options) {
    var request = new RequestBuilder(Operation.SET_ACCESS_MODE, options);
    request.member("mode", mode, null);
    return run(() -> request.send(core(), AccessState.class, AccessState::mode));
  }

  /**
   * Lists what was refused, or would have been.
   *
   * @return the refusals of the cluster
   */
  public AccessRefusalList listRefusals() {
    return listRefusals(CallOptions.DEFAULT);
  }

  /**
   * Lists what was refused, or would have been.
   *
   * <p>In the mode {@code observe} this shows whom {@code enforced} would lock out. Each node
   * counts in memory, since its start.
   *
   * @param options the call options
   * @return the refusals of the cluster
   */
  public AccessRefusalList listRefusals(CallOptions options) {
    var request = new RequestBuilder(Operation.LIST_REFUSALS, options);
    return run(() -> request.send(core(), AccessRefusalList.class));
  }
}
