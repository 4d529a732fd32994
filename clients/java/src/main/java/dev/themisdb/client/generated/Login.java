// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import java.util.Objects;

/**
 * The credentials of a user.
 *
 * @param user the name
 * @param password the password
 */
public record Login(String user, String password) {
  /**
   * Checks what must be there, and copies the lists.
   *
   * @param user the name
   * @param password the password
   */
  public Login {
    Objects.requireNonNull(user, "user");
    Objects.requireNonNull(password, "password");
  }

  /**
   * Describes it without its secret.
   *
   * @return the components as text
   */
  @Override
  public String toString() {
    return "Login[user="
        + user
        + ", password=...]";
  }
}
