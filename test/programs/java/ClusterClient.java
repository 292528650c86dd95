import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import java.util.Scanner;
import java.util.function.Consumer;
import redis.clients.jedis.HostAndPort;

/**
 * Each request increments a new key by 2 in a command, and by 1 in a script: java ClusterClient.java CLIENT.
 * These clients have no transactions in cluster mode.
 */
public class ClusterClient {
  private static final int PORT = Integer.parseInt(System.getenv("REDIS_PORT"));
  private static final String SCRIPT = "return redis.call('INCR', KEYS[1])";

  public static void main(String[] arguments) {
    String client = arguments[0];
    Consumer<String> increment =
        switch (client) {
          case "Jedis" -> jedis();
          case "Lettuce 6" -> lettuce(true);
          case "Lettuce 7", "Lettuce 6 by default" -> lettuce(false);
          default -> throw new IllegalArgumentException("there is no client " + client);
        };
    for (Scanner lines = new Scanner(System.in); lines.hasNextLine(); ) {
      try {
        increment.accept(client + ":" + lines.nextLine());
        System.out.println("@ok");
      } catch (RuntimeException error) {
        System.out.println("@failed " + error);
      }
    }
    // The threads of the clients would keep the process alive.
    System.exit(0);
  }

  private static Consumer<String> jedis() {
    var cluster = redis.clients.jedis.RedisClusterClient.create(new HostAndPort("127.0.0.1", PORT));
    return key -> {
      cluster.incrBy(key, 2);
      cluster.eval(SCRIPT, 1, key);
    };
  }

  private static Consumer<String> lettuce(boolean acceptsNewNodes) {
    var client = RedisClusterClient.create("redis://127.0.0.1:" + PORT);
    // By default, Lettuce 6 never refreshes its map, and refuses a redirection to a node that is not in it.
    if (acceptsNewNodes) {
      client.setOptions(ClusterClientOptions.builder().validateClusterNodeMembership(false).build());
    }
    var commands = client.connect().sync();
    return key -> {
      commands.incrby(key, 2);
      commands.eval(SCRIPT, ScriptOutputType.INTEGER, key);
    };
  }
}
