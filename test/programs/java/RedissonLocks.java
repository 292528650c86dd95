import java.util.Scanner;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** Each request takes another lock and keeps it. Redisson renews all held locks in one script, every 10 s. */
public class RedissonLocks {
  public static void main(String[] arguments) {
    Config config = new Config();
    config.useSingleServer().setAddress("redis://127.0.0.1:" + System.getenv("REDIS_PORT"));
    RedissonClient redisson = Redisson.create(config);
    for (Scanner lines = new Scanner(System.in); lines.hasNextLine(); ) {
      try {
        redisson.getLock("lock:" + lines.nextLine()).lock();
        System.out.println("@ok");
      } catch (RuntimeException error) {
        System.out.println("@failed " + error);
      }
    }
    redisson.shutdown();
  }
}
