import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import java.util.List;
import java.util.Scanner;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * One cluster connection subscribes to many shard channels. Each request publishes on all of them, and returns
 * those that got no message because the server has ended their subscription.
 */
public class LettuceShardChannels {
  private static final List<String> CHANNELS = IntStream.range(0, 100).mapToObj(index -> "room:" + index).toList();
  /** Only a failing request reaches this timeout. */
  private static final long WAIT_MS_MAX = 15_000;

  private static final Set<String> received = ConcurrentHashMap.newKeySet();
  private static final Set<String> ended = ConcurrentHashMap.newKeySet();

  public static void main(String[] arguments) throws InterruptedException {
    var client = RedisClusterClient.create("redis://127.0.0.1:" + System.getenv("REDIS_PORT"));
    var subscriber = client.connectPubSub();
    subscriber.addListener(
        new RedisPubSubAdapter<String, String>() {
          @Override
          public void smessage(String channel, String number) {
            received.add(channel + " " + number);
          }

          @Override
          public void sunsubscribed(String channel, long count) {
            ended.add(channel);
          }
        });
    for (String channel : CHANNELS) subscriber.sync().ssubscribe(channel);
    var publisher = client.connect().sync();
    for (Scanner lines = new Scanner(System.in); lines.hasNextLine(); ) {
      String number = lines.nextLine();
      try {
        for (String channel : CHANNELS) publisher.spublish(channel, number);
        System.out.println("@ok " + String.join(" ", awaitMessages(number)));
      } catch (RuntimeException error) {
        System.out.println("@failed " + error);
      }
    }
    // The threads of the client would keep the process alive.
    System.exit(0);
  }

  private static List<String> awaitMessages(String number) throws InterruptedException {
    long endMs = System.currentTimeMillis() + WAIT_MS_MAX;
    while (true) {
      var missing = CHANNELS.stream().filter(channel -> !received.contains(channel + " " + number)).toList();
      var silent = missing.stream().filter(channel -> !ended.contains(channel)).toList();
      if (silent.isEmpty()) return missing;
      if (System.currentTimeMillis() > endMs) {
        throw new IllegalStateException(
            "%d of %d channels, such as %s, got neither message %s nor sunsubscribe within %d ms"
                .formatted(silent.size(), CHANNELS.size(), silent.get(0), number, WAIT_MS_MAX));
      }
      Thread.sleep(20);
    }
  }
}
