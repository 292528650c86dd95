import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.redisson.Redisson;
import org.redisson.api.RBlockingQueue;
import org.redisson.api.RBloomFilter;
import org.redisson.api.RDelayedQueue;
import org.redisson.api.RMapCache;
import org.redisson.api.RedissonClient;
import org.redisson.api.map.event.EntryExpiredListener;
import org.redisson.config.Config;

/** Redisson with large objects and its default settings: java RedissonAtScale.java CASE SIZE. */
public class RedissonAtScale {
  private static final int BATCH = 1_000;
  private static final int OFFERS_IN_FLIGHT = 50;

  public static void main(String[] arguments) throws InterruptedException {
    Config config = new Config();
    config.useSingleServer().setAddress("redis://127.0.0.1:" + System.getenv("REDIS_PORT"));
    RedissonClient redisson = Redisson.create(config);
    int size = Integer.parseInt(arguments[1]);
    try {
      switch (arguments[0]) {
        case "RBloomFilter" -> bloomFilter(redisson, size);
        case "RMapCache" -> mapCache(redisson, size);
        case "EntryExpiredListener" -> expiryEvents(redisson, size);
        case "RDelayedQueue" -> delayedQueue(redisson, size);
        default -> throw new IllegalArgumentException("there is no case " + arguments[0]);
      }
    } finally {
      redisson.shutdown();
    }
  }

  /** The filter is always sized for a million items, however many are added. */
  private static void bloomFilter(RedissonClient redisson, int items) {
    RBloomFilter<String> filter = redisson.getBloomFilter("seen");
    check(filter.tryInit(1_000_000, 0.01), "the filter exists already");
    for (int first = 0; first < items; first += BATCH) filter.add(batch("item", first));
    for (int first = 0; first < items; first += 10 * BATCH) {
      check(filter.contains(batch("item", first)) == BATCH, "items are missing from " + first + " on");
    }
    long falsePositives = filter.contains(batch("absent", 0));
    check(falsePositives < 0.03 * BATCH, falsePositives + " false positives among " + BATCH);
    long estimate = filter.count();
    check(Math.abs(estimate - items) < 0.02 * items, "the filter estimates " + estimate + " items");
  }

  /** Every second batch expires. readAllMap() checks the TTL of each entry, all in one script. */
  private static void mapCache(RedissonClient redisson, int entries) throws InterruptedException {
    RMapCache<String, String> cache = redisson.getMapCache("sessions");
    Map<String, String> lasting = new HashMap<>();
    for (int first = 0; first < entries; first += BATCH) {
      Map<String, String> part = new HashMap<>();
      for (String key : batch("session", first)) part.put(key, "user of " + key);
      boolean expires = first / BATCH % 2 == 1;
      cache.putAll(part, expires ? 1 : 3_600, TimeUnit.SECONDS);
      if (!expires) lasting.putAll(part);
    }
    // Redisson compares TTLs with the clock of this process.
    Thread.sleep(1_100);
    check(cache.get("session " + BATCH) == null, "an expired entry is still served");
    Map<String, String> found = cache.readAllMap();
    check(found.equals(lasting), "the cache has " + found.size() + " entries, not " + lasting.size());
    check(cache.delete() && cache.isEmpty(), "the cache was not deleted");
  }

  /** The script that removes expired entries stops announcing them as soon as PUBLISH returns 0. */
  private static void expiryEvents(RedissonClient redisson, int entries) throws InterruptedException {
    RMapCache<String, String> cache = redisson.getMapCache("tokens");
    Set<String> expired = ConcurrentHashMap.newKeySet();
    CountDownLatch missing = new CountDownLatch(entries);
    cache.addListener((EntryExpiredListener<String, String>) event -> {
      if (expired.add(event.getKey())) missing.countDown();
    });
    for (int number = 0; number < entries; number++) cache.put("token " + number, "user", 1, TimeUnit.SECONDS);
    boolean isComplete = missing.await(60, TimeUnit.SECONDS);
    check(isComplete, "only " + expired.size() + " of " + entries + " expiry events arrived");
  }

  @SuppressWarnings("deprecation")
  private static void delayedQueue(RedissonClient redisson, int messages) throws InterruptedException {
    RBlockingQueue<Integer> due = redisson.getBlockingQueue("due");
    RDelayedQueue<Integer> delayed = redisson.getDelayedQueue(due);
    for (int first = 0; first < messages; first += OFFERS_IN_FLIGHT) {
      List<CompletableFuture<Void>> offers = new ArrayList<>();
      for (int number = first; number < first + OFFERS_IN_FLIGHT; number++) {
        offers.add(delayed.offerAsync(number, 5, TimeUnit.SECONDS).toCompletableFuture());
      }
      offers.forEach(CompletableFuture::join);
    }
    Set<Integer> received = new HashSet<>();
    while (received.size() < messages) {
      Integer next = due.poll(60, TimeUnit.SECONDS);
      check(next != null, "only " + received.size() + " messages became due");
      List<Integer> arrived = new ArrayList<>(List.of(next));
      due.drainTo(arrived);
      for (Integer number : arrived) check(received.add(number), "message " + number + " arrived twice");
    }
    check(delayed.isEmpty() && due.isEmpty(), "messages are left over");
    delayed.destroy();
  }

  private static List<String> batch(String prefix, int first) {
    return IntStream.range(first, first + BATCH).mapToObj(number -> prefix + " " + number).toList();
  }

  private static void check(boolean holds, String failure) {
    if (!holds) throw new AssertionError(failure);
  }
}
