package dev.themisdb.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.generated.CustomRole;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * What a custom role may do in one collection.
 *
 * <pre>{@code
 * Policy own = Policy.allow(Action.READ, Action.UPDATE).withWhere("doc.tenant == @auth.tenant");
 * db.admin().setRole("customer", SetRoleOptions.builder().collection("tickets", own).build());
 * }</pre>
 *
 * @param allow the allowed actions
 * @param where a condition on the document and the user, for reads and both sides of a write; may
 *     be null
 * @param check a further condition on {@code OLD}, {@code NEW} and the user, for writes; may be
 *     null
 * @param hide the top-level attributes that the role neither sees nor writes
 */
public record Policy(
    List<Action> allow, @Nullable String where, @Nullable String check, List<String> hide) {

  /** What a role may do with a document. */
  public enum Action {
    /** Read it. */
    READ,
    /** Create it. */
    INSERT,
    /** Change it. */
    UPDATE,
    /** Delete it. */
    DELETE
  }

  /**
   * Copies the lists.
   *
   * @param allow the allowed actions
   * @param where the condition for reads and writes
   * @param check the further condition for writes
   * @param hide the hidden attributes
   */
  public Policy {
    allow = List.copyOf(allow);
    hide = List.copyOf(hide);
  }

  /**
   * Allows actions on all documents.
   *
   * @param actions the allowed actions
   * @return the policy
   */
  public static Policy allow(Action... actions) {
    return new Policy(List.of(actions), null, null, List.of());
  }

  /**
   * Reads the policies of a role.
   *
   * @param role what {@code getRole} has returned
   * @return the policy of each collection, by its name
   */
  public static Map<String, Policy> of(CustomRole role) {
    Map<String, Policy> policies = new LinkedHashMap<>();
    role.collections()
        .fieldNames()
        .forEachRemaining(
            name -> {
              JsonNode policy = role.collections().get(name);
              List<Action> actions =
                  texts(policy.path("allow")).stream()
                      .map(each -> Action.valueOf(each.toUpperCase(Locale.ROOT)))
                      .toList();
              policies.put(
                  name,
                  new Policy(
                      actions,
                      policy.path("where").textValue(),
                      policy.path("check").textValue(),
                      texts(policy.path("hide"))));
            });
    return policies;
  }

  /**
   * Limits it to the documents that meet a condition.
   *
   * @param condition an AQL expression
   * @return a copy
   */
  public Policy withWhere(String condition) {
    return new Policy(allow, condition, check, hide);
  }

  /**
   * Limits it to the writes that meet a condition.
   *
   * @param condition an AQL expression
   * @return a copy
   */
  public Policy withCheck(String condition) {
    return new Policy(allow, where, condition, hide);
  }

  /**
   * Hides attributes.
   *
   * @param attributes their stored names
   * @return a copy
   */
  public Policy withHidden(String... attributes) {
    return new Policy(allow, where, check, List.of(attributes));
  }

  /** Returns a copy of the policies of a role, with this one for a collection. */
  ObjectNode addedTo(@Nullable ObjectNode policies, String collection) {
    ObjectNode all = policies == null ? JsonNodeFactory.instance.objectNode() : policies.deepCopy();
    ObjectNode policy = all.putObject(collection);
    ArrayNode actions = policy.putArray("allow");
    allow.forEach(action -> actions.add(action.name().toLowerCase(Locale.ROOT)));
    if (where != null) {
      policy.put("where", where);
    }
    if (check != null) {
      policy.put("check", check);
    }
    if (!hide.isEmpty()) {
      hide.forEach(policy.putArray("hide")::add);
    }
    return all;
  }

  private static List<String> texts(JsonNode array) {
    return StreamSupport.stream(array.spliterator(), false).map(JsonNode::asText).toList();
  }
}
