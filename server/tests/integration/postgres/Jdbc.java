import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.Date;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/** Prints what PostgreSQL's JDBC driver gets from a URL; test_clients.py has the expected lines. */
public class Jdbc {
  static void print(String name, Callable<ResultSet> call, String... columns) throws Exception {
    List<String> values = new ArrayList<>();
    try (ResultSet rows = call.call()) {
      while (rows.next()) {
        for (String column : columns) {
          values.add(rows.getString(column));
        }
      }
    } catch (SQLException error) {
      values.add(error.getSQLState() + " " + error.getMessage().lines().findFirst().orElse(""));
    }
    System.out.println(name + ": " + String.join(" ", values));
  }

  public static void main(String[] arguments) throws Exception {
    try (Connection vacant = DriverManager.getConnection(arguments[0].replace("/store", "/vacant"))) {
      PreparedStatement none =
          vacant.prepareStatement("SELECT count(*) FROM orders WHERE placed > ? AND n = ANY(?) AND total < ?");
      none.setDate(1, Date.valueOf("2024-01-02"));
      none.setArray(2, vacant.createArrayOf("int8", new Long[] {1L, 4L}));
      none.setDouble(3, 5.25);
      print("vacant", none::executeQuery, "count");
      none.setDate(1, Date.valueOf("2024-01-03"));
      print("vacant again", none::executeQuery, "count");
    }
    try (Connection connection = DriverManager.getConnection(arguments[0])) {
      PreparedStatement some =
          connection.prepareStatement(
              "SELECT n, total, placed FROM orders WHERE placed > ? AND n = ANY(?) AND customer = ?");
      some.setDate(1, Date.valueOf("2024-01-02"));
      some.setArray(2, connection.createArrayOf("int8", new Long[] {1L, 4L}));
      some.setString(3, "ann");
      print("text", some::executeQuery, "n", "total", "placed");
      print("binary", some::executeQuery, "n", "total", "placed");

      DatabaseMetaData meta = connection.getMetaData();
      print("catalogs", meta::getCatalogs, "TABLE_CAT");
      print("schemas", meta::getSchemas, "TABLE_SCHEM");
      print("tables", () -> meta.getTables(null, "public", "%", new String[] {"TABLE"}), "TABLE_NAME");
      print("columns", () -> meta.getColumns(null, null, "orders", "total"), "TYPE_NAME", "COLUMN_SIZE");
      print("key", () -> meta.getPrimaryKeys(null, "public", "orders"), "COLUMN_NAME");
      print("references", () -> meta.getImportedKeys(null, "public", "orders"), "FKCOLUMN_NAME", "PKTABLE_NAME");
      print("indexes", () -> meta.getIndexInfo(null, "public", "orders", false, true), "COLUMN_NAME");
      print("types", meta::getTypeInfo, "TYPE_NAME");
      System.out.println("keywords: " + meta.getSQLKeywords());

      Statement statement = connection.createStatement();
      statement.setQueryTimeout(1);
      String endless = "SELECT sum(n % 7) FROM generate_series(1, 1000000000000) AS n";
      print("canceled", () -> statement.executeQuery(endless));
      statement.setQueryTimeout(0);
      connection.setAutoCommit(false);
      statement.setFetchSize(2);
      print("cursor", () -> statement.executeQuery("SELECT n FROM orders ORDER BY n"), "n");
      connection.commit();
    }
  }
}
