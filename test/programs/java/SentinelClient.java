import io.lettuce.core.RedisClient;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Scanner;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.redisson.Redisson;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisSentinelClient;

/**
 * A client with its default settings finds its master through Sentinel, and adds the number of each request to
 * the set that has its name: java SentinelClient.java CLIENT HOST:PORT...
 */
public class SentinelClient {
  private static final String MASTER = "mymaster";

  public static void main(String[] arguments) {
    String client = arguments[0];
    List<String> sentinels = List.of(arguments).subList(1, arguments.length);
    Consumer<String> add =
        switch (client) {
          case "Jedis" -> jedis(client, sentinels);
          case "Lettuce" -> lettuce(client, sentinels);
          case "Redisson" -> redisson(client, sentinels);
          default -> throw new IllegalArgumentException("there is no client " + client);
        };
    for (Scanner lines = new Scanner(System.in); lines.hasNextLine(); ) {
      try {
        add.accept(lines.nextLine());
        System.out.println("@ok");
      } catch (RuntimeException error) {
        System.out.println("@failed " + error);
      }
    }
    // The threads of the clients would keep the process alive.
    System.exit(0);
  }

  private static Consumer<String> jedis(String key, List<String> sentinels) {
    var addresses =
        sentinels.stream().map(HostAndPort::from).collect(Collectors.toCollection(LinkedHashSet::new));
    var client = RedisSentinelClient.builder().masterName(MASTER).sentinels(addresses).build();
    return number -> client.sadd(key, number);
  }

  private static Consumer<String> lettuce(String key, List<String> sentinels) {
    String uri = "redis-sentinel://" + String.join(",", sentinels) + "#" + MASTER;
    var commands = RedisClient.create(uri).connect().sync();
    return number -> commands.sadd(key, number);
  }

  private static Consumer<String> redisson(String key, List<String> sentinels) {
    Config config = new Config();
    var servers = config.useSentinelServers().setMasterName(MASTER);
    for (String address : sentinels) servers.addSentinelAddress("redis://" + address);
    return Redisson.create(config).<String>getSet(key, StringCodec.INSTANCE)::add;
  }
}
