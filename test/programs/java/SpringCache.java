import java.util.Objects;
import java.util.Scanner;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.springframework.cache.Cache;
import org.springframework.data.redis.cache.RedisCacheManager;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/** Each request fills a cache of Spring, and clears it. */
public class SpringCache {
  private static final int ENTRIES = 200;
  /** clear() waits for the end of a handover, which the test prolongs. Lettuce gives up after this time. */
  private static final long WAIT_MS_MAX = 60_000;

  public static void main(String[] arguments) throws InterruptedException {
    var connections = new LettuceConnectionFactory("127.0.0.1", Integer.parseInt(System.getenv("REDIS_PORT")));
    connections.start();
    Cache cache = RedisCacheManager.create(connections).getCache("users");
    for (Scanner lines = new Scanner(System.in); lines.hasNextLine(); ) {
      String number = lines.nextLine();
      try {
        for (int key = 0; key < ENTRIES; key++) cache.put(key, number + ":" + key);
        await(cache, "put()", key -> number + ":" + key);
        cache.clear();
        await(cache, "clear()", key -> null);
        System.out.println("@ok");
      } catch (RuntimeException error) {
        System.out.println("@failed " + error + (error.getCause() == null ? "" : ": " + error.getCause()));
      }
    }
    // The threads of the client would keep the process alive.
    System.exit(0);
  }

  /** By default, put() and clear() return before they have taken effect, and do not report a failure. */
  private static void await(Cache cache, String call, IntFunction<String> expected) throws InterruptedException {
    long endMs = System.currentTimeMillis() + WAIT_MS_MAX;
    for (int key = 0; key < ENTRIES; key++) {
      while (!holds(cache, key, expected)) {
        if (System.currentTimeMillis() > endMs) {
          String found = cache.get(key, String.class);
          long wrong = IntStream.range(0, ENTRIES).filter(each -> !holds(cache, each, expected)).count();
          throw new IllegalStateException(
              "%d ms after %s, %d of %d entries are wrong: entry %d is %s instead of %s"
                  .formatted(WAIT_MS_MAX, call, wrong, ENTRIES, key, found, expected.apply(key)));
        }
        Thread.sleep(20);
      }
    }
  }

  private static boolean holds(Cache cache, int key, IntFunction<String> expected) {
    return Objects.equals(cache.get(key, String.class), expected.apply(key));
  }
}
