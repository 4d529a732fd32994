package dev.themisdb.client.testing;

import dev.themisdb.client.AsyncDatabase;
import dev.themisdb.client.ConnectOptions;
import dev.themisdb.client.Database;
import dev.themisdb.client.Themis;
import dev.themisdb.client.errors.ConfigurationException;
import java.util.UUID;
import java.util.function.Supplier;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * A JUnit 5 extension that gives each test an empty namespace, and drops it afterwards.
 *
 * <p>Annotate the class with {@code @ExtendWith(ThemisExtension.class)}, and declare a parameter of
 * the type {@link Database} or {@link AsyncDatabase}. A test shares its namespace with its {@code
 * BeforeEach} and {@code AfterEach} methods.
 *
 * <p>All tests use the node at THEMIS_TEST_ENDPOINT, or else one {@link LocalNode}.
 */
@SuppressWarnings("exports") // callers already depend on JUnit
public final class ThemisExtension implements ParameterResolver {

  private static final ExtensionContext.Namespace STORE =
      ExtensionContext.Namespace.create(ThemisExtension.class);

  /** Creates the extension; JUnit calls this. */
  public ThemisExtension() {}

  @SuppressWarnings("deprecation") // JUnit closes an AutoCloseable only from 5.13 on
  private record Resource(Object value, Runnable release)
      implements AutoCloseable, ExtensionContext.Store.CloseableResource {
    @Override
    public void close() {
      release.run();
    }
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    return type == Database.class || type == AsyncDatabase.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    if (context.getTestMethod().isEmpty()) {
      throw new ConfigurationException(
          "a database belongs to one test: declare it in a test or a BeforeEach method");
    }
    String url = (String) stored(context.getRoot(), "node", ThemisExtension::node);
    Database db = (Database) stored(context, "blocking", () -> database(url));
    return parameter.getParameter().getType() == Database.class
        ? db
        : stored(context, "async", () -> asyncDatabase(url, db.namespace()));
  }

  private static Object stored(ExtensionContext context, String key, Supplier<Resource> create) {
    return context
        .getStore(STORE)
        .getOrComputeIfAbsent(key, absent -> create.get(), Resource.class)
        .value();
  }

  private static Resource node() {
    String given = System.getenv("THEMIS_TEST_ENDPOINT");
    if (given != null && !given.isBlank()) {
      return new Resource(given, () -> {});
    }
    LocalNode node = LocalNode.start();
    return new Resource(node.url(), node::close);
  }

  private static Resource database(String url) {
    String namespace = "test_" + UUID.randomUUID().toString().replace("-", "");
    Database db = Themis.connect(url, ConnectOptions.builder().namespace(namespace).build());
    try {
      db.admin().createNamespace(namespace);
    } catch (RuntimeException e) {
      db.close();
      throw e;
    }
    return new Resource(
        db,
        () -> {
          db.close();
          // Another connection, because the test may have closed its own.
          try (Database cleaner = Themis.connect(url)) {
            cleaner.admin().dropNamespace(namespace, true);
          }
        });
  }

  private static Resource asyncDatabase(String url, String namespace) {
    AsyncDatabase db =
        Themis.connectAsync(url, ConnectOptions.builder().namespace(namespace).build());
    return new Resource(db, db::close);
  }
}
