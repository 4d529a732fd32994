/**
 * The ThemisDB Java SDK. Start with {@link dev.themisdb.client.Themis}. {@link
 * dev.themisdb.client.ThemisClient} has one method for each operation of the API. The classes that
 * begin with {@code Async} have the same methods, and return futures.
 *
 * <pre>{@code
 * try (Database db = Themis.connect("http://127.0.0.1:8080")) {
 *   db.collection("users").put("alice", Map.of("name", "Alice"));
 *   System.out.println(db.collection("users").get("alice"));
 * }
 * }</pre>
 */
@NullMarked
package dev.themisdb.client;

import org.jspecify.annotations.NullMarked;
