package dev.themisdb.adapter;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.AsyncThemisClient;
import dev.themisdb.client.CallOptions;
import dev.themisdb.client.CreateTokenOptions;
import dev.themisdb.client.CreateUserOptions;
import dev.themisdb.client.GrantRoleOptions;
import dev.themisdb.client.ListTokensOptions;
import dev.themisdb.client.RevokeRoleOptions;
import dev.themisdb.client.SetRoleOptions;
import dev.themisdb.client.ThemisClient;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/** The ops on users, grants and tokens, for both clients. */
final class AccessOps {

  static final Set<String> NAMES =
      Set.of(
          "who_am_i",
          "create_user",
          "set_password",
          "grant_role",
          "revoke_role",
          "set_role",
          "create_token",
          "list_tokens",
          "revoke_token");

  private final String op;
  private final CallOptions options;
  private final String user;
  private final String password;
  private final String role;
  private final String namespace;
  private final String tokenId;
  private final GrantRoleOptions.Builder grant = GrantRoleOptions.builder();
  private final RevokeRoleOptions.Builder revoke = RevokeRoleOptions.builder();
  private final SetRoleOptions.Builder definition = SetRoleOptions.builder();

  AccessOps(String op, Arguments args, CallOptions options) {
    this.op = op;
    this.options = options;
    this.user = args.textOrNull(op.equals("create_user") ? "name" : "user");
    this.password = args.textOrNull("password");
    this.role = args.textOrNull("role");
    this.namespace = args.textOrNull("namespace");
    this.tokenId = args.textOrNull("token_id");
    args.take(
        "act_as",
        value -> {
          grant.actAs(value.booleanValue());
          revoke.actAs(value.booleanValue());
        });
    args.take("collections", value -> definition.collections((ObjectNode) value));
    args.done();
  }

  Callable<Object> on(ThemisClient client) {
    return switch (op) {
      case "who_am_i" -> () -> client.whoAmI(options);
      case "create_user" ->
          () ->
              client.createUser(
                  user, CreateUserOptions.builder().password(password).build(), options);
      case "set_password" -> () -> client.setPassword(user, password, options);
      case "grant_role" ->
          () -> client.grantRole(user, role, grant.namespace(namespace).build(), options);
      case "revoke_role" ->
          () -> client.revokeRole(user, role, revoke.namespace(namespace).build(), options);
      case "set_role" -> () -> client.setRole(role, definition.build(), options);
      case "create_token" ->
          () -> client.createToken(CreateTokenOptions.builder().user(user).build(), options);
      case "list_tokens" ->
          () -> client.listTokens(ListTokensOptions.builder().user(user).build(), options);
      case "revoke_token" -> () -> client.revokeToken(tokenId, options);
      default -> throw new Unsupported("the op " + op);
    };
  }

  CompletableFuture<?> on(AsyncThemisClient client) {
    return switch (op) {
      case "who_am_i" -> client.whoAmI(options);
      case "create_user" ->
          client.createUser(user, CreateUserOptions.builder().password(password).build(), options);
      case "set_password" -> client.setPassword(user, password, options);
      case "grant_role" ->
          client.grantRole(user, role, grant.namespace(namespace).build(), options);
      case "revoke_role" ->
          client.revokeRole(user, role, revoke.namespace(namespace).build(), options);
      case "set_role" -> client.setRole(role, definition.build(), options);
      case "create_token" ->
          client.createToken(CreateTokenOptions.builder().user(user).build(), options);
      case "list_tokens" ->
          client.listTokens(ListTokensOptions.builder().user(user).build(), options);
      case "revoke_token" -> client.revokeToken(tokenId, options);
      default -> throw new Unsupported("the op " + op);
    };
  }
}
