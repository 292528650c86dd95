import java.nio.charset.StandardCharsets;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.data.redis.core.RedisCallback;
import org.springframework.data.redis.core.StringRedisTemplate;

/** Connects with the binding in SERVICE_BINDING_ROOT, and stores the name of its user in the key `visitor`. */
@EnableAutoConfiguration
public class BoundApplication {
  public static void main(String[] arguments) {
    try (var context = SpringApplication.run(BoundApplication.class, arguments)) {
      var template = context.getBean(StringRedisTemplate.class);
      RedisCallback<byte[]> whoAmI =
          connection -> (byte[]) connection.execute("ACL", "WHOAMI".getBytes(StandardCharsets.UTF_8));
      template.opsForValue().set("visitor", new String(template.execute(whoAmI), StandardCharsets.UTF_8));
    }
  }
}
