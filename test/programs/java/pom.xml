<?xml version="1.0" encoding="UTF-8"?>
<!-- Only fixes the versions of the libraries. The applications run from their source files. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.paxoskv</groupId>
  <artifactId>programs</artifactId>
  <version>0</version>
  <packaging>pom</packaging>
  <properties>
    <lettuce.version>7.9.0.RELEASE</lettuce.version>
  </properties>
  <profiles>
    <!-- Spring Boot 3 uses Lettuce 6, which has other defaults in cluster mode. -->
    <profile>
      <id>lettuce-6</id>
      <properties>
        <lettuce.version>6.5.5.RELEASE</lettuce.version>
      </properties>
    </profile>
  </profiles>
  <dependencies>
    <dependency>
      <groupId>org.redisson</groupId>
      <artifactId>redisson</artifactId>
      <version>4.9.0</version>
    </dependency>
    <dependency>
      <groupId>redis.clients</groupId>
      <artifactId>jedis</artifactId>
      <version>8.0.2</version>
    </dependency>
    <dependency>
      <groupId>io.lettuce</groupId>
      <artifactId>lettuce-core</artifactId>
      <version>${lettuce.version}</version>
    </dependency>
    <dependency>
      <groupId>org.springframework.data</groupId>
      <artifactId>spring-data-redis</artifactId>
      <version>4.2.1</version>
    </dependency>
    <!-- Lettuce needs these to set TCP_USER_TIMEOUT. -->
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-native-epoll</artifactId>
      <version>4.2.22.Final</version>
      <classifier>linux-x86_64</classifier>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-native-epoll</artifactId>
      <version>4.2.22.Final</version>
      <classifier>linux-aarch_64</classifier>
    </dependency>
  </dependencies>
</project>
