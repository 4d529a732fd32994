// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.generated.RolePrivilege;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Optional arguments of {@link ThemisClient#setRole}. Unset options keep their current value or the
 * server's default.
 *
 * <p>Immutable; created with {@link #builder}.
 */
public final class SetRoleOptions {

  /** No option is set. */
  public static final SetRoleOptions DEFAULT = builder().build();

  private final @Nullable List<RolePrivilege> allow;
  private final @Nullable ObjectNode collections;

  private SetRoleOptions(Builder builder) {
    allow = builder.allow;
    collections = builder.collections;
  }

  /**
   * Creates a builder with no option set.
   *
   * @return a builder
   */
  public static Builder builder() {
    return new Builder();
  }

  /**
   * Its privileges in the whole namespace.
   *
   * @return the value, or null if unset
   */
  public @Nullable List<RolePrivilege> allow() {
    return allow;
  }

  /**
   * Its policies.
   *
   * @return the value, or null if unset
   */
  public @Nullable ObjectNode collections() {
    return collections;
  }

  /** A builder for {@link SetRoleOptions}. */
  public static final class Builder {

    private @Nullable List<RolePrivilege> allow;
    private @Nullable ObjectNode collections;

    private Builder() {}

    /**
     * Its privileges in the whole namespace.
     *
     * @param allow the value
     * @return this builder
     */
    public Builder allow(List<RolePrivilege> allow) {
      this.allow = List.copyOf(allow);
      return this;
    }

    /**
     * Its policies.
     *
     * @param collections the value
     * @return this builder
     */
    public Builder collections(ObjectNode collections) {
      this.collections = collections;
      return this;
    }

    /**
     * Adds the policy of one collection.
     *
     * @param name the collection's name
     * @param policy what the role may do there
     * @return this builder
     */
    public Builder collection(String name, Policy policy) {
      return collections(policy.addedTo(collections, name));
    }

    /**
     * Builds the options.
     *
     * @return the options
     */
    public SetRoleOptions build() {
      return new SetRoleOptions(this);
    }
  }
}
