import io.lettuce.core.ReadFrom;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.masterreplica.MasterReplica;

/**
 * Lettuce finds the replicas of one address by INFO, and reads only from them. Each read must return the
 * preceding write: java LettuceReplicas.java PORT READS
 */
public class LettuceReplicas {
  public static void main(String[] arguments) {
    RedisURI uri = RedisURI.create("127.0.0.1", Integer.parseInt(arguments[0]));
    RedisClient client = RedisClient.create();
    try (var connection = MasterReplica.connect(client, StringCodec.UTF8, uri)) {
      connection.setReadFrom(ReadFrom.REPLICA);
      for (int count = 0; count < Integer.parseInt(arguments[1]); count++) {
        String written = String.valueOf(count);
        connection.sync().set("key", written);
        String read = connection.sync().get("key");
        if (!written.equals(read)) throw new AssertionError("read " + read + " after writing " + written);
      }
    } finally {
      client.shutdown();
    }
  }
}
