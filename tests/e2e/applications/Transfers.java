// Transfers URL [MAX_LIFETIME]: connects through HikariCP and prints the account. If standard input
// is not empty, eight threads then run transactions until it ends.

import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.atomic.AtomicInteger;

public class Transfers {
  static final AtomicInteger committed = new AtomicInteger();
  static final AtomicInteger failedAtStart = new AtomicInteger();
  static final AtomicInteger failedLater = new AtomicInteger();
  static volatile boolean running = true;

  static void transfer(HikariDataSource pool, int account) {
    AtomicInteger outcome = failedAtStart;
    try (Connection connection = pool.getConnection();
        Statement statement = connection.createStatement()) {
      connection.setAutoCommit(false);
      statement.execute("INSERT INTO balances VALUES (" + account + ", 1)"
          + " ON DUPLICATE KEY UPDATE amount = amount + 1");
      outcome = failedLater;
      statement.execute("UPDATE balances SET amount = amount + 1 WHERE id = " + account);
      connection.commit();
      outcome = committed;
    } catch (SQLException error) {
      // While two members take writes, a transaction can conflict. Applications repeat it.
      if ("40001".equals(error.getSQLState())) return;
      System.err.println(error.getSQLState() + " " + error.getMessage());
    }
    outcome.incrementAndGet();
  }

  public static void main(String[] arguments) throws Exception {
    try (HikariDataSource pool = new HikariDataSource()) {
      pool.setJdbcUrl(arguments[0]);
      if (arguments.length > 1) pool.setMaxLifetime(Long.parseLong(arguments[1]));
      try (Connection connection = pool.getConnection();
          ResultSet row = connection.createStatement().executeQuery("SELECT CURRENT_USER()")) {
        row.next();
        System.out.println(row.getString(1));
      }
      if (System.in.read() < 0) return;
      Thread[] threads = new Thread[8];
      for (int i = 0; i < threads.length; i++) {
        final int account = i;
        threads[i] = new Thread(() -> {
          while (running) {
            transfer(pool, account);
            java.util.concurrent.locks.LockSupport.parkNanos(50_000_000);
          }
        });
        threads[i].start();
      }
      System.in.readAllBytes();
      running = false;
      for (Thread thread : threads) thread.join();
      System.out.println(committed + " " + failedAtStart + " " + failedLater);
    }
  }
}
